/* models/algorithms/lamport-mutex.toml. With DEFECT, equal stamps are not ordered. */
#define N 3
#define MAX_CLOCK SIZE
#ifdef DEFECT
#define LOSES_TIE(q) false
#else
#define LOSES_TIE(q) (q < _pid && known[q] == known[_pid])
#endif
#define ALLOWS(q) (acked[q] && !(known[q] > 0 && known[q] < known[_pid]) && !LOSES_TIE(q))
#define LINK(from, to) link[(from) * (N - 1) + ((to) + N - 1 - (from)) % N]
#define LEFT ((_pid + 1) % N)
#define RIGHT ((_pid + 2) % N)

mtype = { request, ack, release };
chan link[N * (N - 1)] = [3] of { mtype, byte };
byte holders;

inline to_all(kind, stamp) { LINK(_pid, LEFT)!kind, stamp; LINK(_pid, RIGHT)!kind, stamp }

inline receive(q) {
  if
  :: d_step { LINK(q, _pid)?ack, 0; acked[q] = true }
  :: d_step { LINK(q, _pid)?release, 0; known[q] = 0 }
  :: d_step {
       clock < MAX_CLOCK && LINK(q, _pid)?[request, _] && !(LINK(q, _pid)?[request, MAX_CLOCK]);
       LINK(q, _pid)?request, known[q];
       clock = (known[q] > clock -> known[q] : clock) + 1;
       LINK(_pid, q)!ack, 0
     }
  fi
}

active [N] proctype process() {
  byte clock = 1, known[N];
  bool acked[N], inside;
end:
  do
  :: d_step { known[_pid] == 0; known[_pid] = clock; to_all(request, clock) }
  :: receive(LEFT)
  :: receive(RIGHT)
  :: d_step { !inside && ALLOWS(LEFT) && ALLOWS(RIGHT); inside = true; holders++; assert(holders == 1) }
  :: d_step {
       inside; inside = false; holders--;
       known[_pid] = 0; acked[LEFT] = false; acked[RIGHT] = false;
       to_all(release, 0)
     }
  od
}
