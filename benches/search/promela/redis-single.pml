/* models/redis-single.toml, variant as-documented: two clients never both believe that they hold the lock.
   A message takes one tick. Clients have any pace, which covers pauses. A client's number stands
   for its random value, since its messages keep their order. With DEFECT, it ignores the time. */
#define TTL SIZE
#ifdef DEFECT
#define VALID(c) true
#else
#define VALID(c) (validity[c] > 0)
#endif

mtype = { set, access, granted, refused };
mtype request[2], reply[2], answer[2];
bool deletes[2], holds[2];
byte validity[2], lease, owner;

inline advance(c) {
  validity[c] = validity[c] - (validity[c] > 0);
  if :: reply[c] != 0 -> answer[c] = reply[c]; reply[c] = 0 :: else fi;
  if :: deletes[c] && owner == c + 1 -> owner = 0; lease = 0 :: else fi;
  if
  :: request[c] == set && owner == 0 -> owner = c + 1; lease = TTL; reply[c] = granted
  :: request[c] == set && owner != 0 -> reply[c] = refused
  :: request[c] == access -> reply[c] = granted
  :: else
  fi;
  deletes[c] = false; request[c] = 0
}

inline tick(first, second) {
  lease = lease - (lease > 0);
  owner = (lease > 0 -> owner : 0);
  advance(first); advance(second)
}

active [2] proctype client() {
  do
  :: d_step { validity[_pid] = TTL; request[_pid] = set };
     if
     :: d_step { answer[_pid] == refused || answer[_pid] == granted && !VALID(_pid); answer[_pid] = 0 }
     :: d_step {
          answer[_pid] == granted && VALID(_pid); answer[_pid] = 0;
          holds[_pid] = true; assert(!(holds[1 - _pid] && VALID(1 - _pid)))
        };
        request[_pid] = access;
        d_step { answer[_pid] != 0; answer[_pid] = 0 };
        if
        :: VALID(_pid); request[_pid] = access; d_step { answer[_pid] != 0; answer[_pid] = 0 }
        :: else
        fi
     fi;
     d_step { holds[_pid] = false; validity[_pid] = 0; deletes[_pid] = true }
  od
}

active proctype time() {
  do
  :: d_step { tick(0, 1) }
  :: d_step { request[0] == set || request[1] == set; tick(1, 0) }
  od
}
