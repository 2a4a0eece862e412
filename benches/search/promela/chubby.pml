/* models/chubby.toml, variant pauses: two clients never both believe that they hold the lock.
   Threads have any pace, which covers pauses, and any request can be lost. The property reads no
   sequencer, so there is none. With DEFECT, a client works on in jeopardy. */
#define N 3
#define LEASE SIZE
#define RESERVE 1
#ifdef DEFECT
#define ACTS(c) (phase[c] != idle)
#else
#define ACTS(c) (phase[c] != idle && safe[c] > 0)
#endif

mtype = { idle, loading, checking, saving, releasing };
mtype phase[N] = idle;
short safe[N], session;
byte holder;
/* Whether a tick has passed since the last KeepAlive. */
bool is_due[N];

inline extend() {
  session = LEASE; safe[_pid] = LEASE - RESERVE; is_due[_pid] = false;
  assert(ACTS(0) + ACTS(1) + ACTS(2) <= 1)
}

inline drop() { phase[_pid] = idle; safe[_pid] = 0; is_due[_pid] = false }

inline advance(c) { safe[c] = safe[c] - (safe[c] > 0); is_due[c] = phase[c] != idle }

/* Both threads of a client, since the second can restart the first. */
active [N] proctype client() {
  do
  :: d_step {
       phase[_pid] == idle && (holder == 0 || holder == _pid + 1);
       holder = _pid + 1; phase[_pid] = loading; extend()
     }
  :: d_step { phase[_pid] == loading; phase[_pid] = checking }
  :: d_step { phase[_pid] == checking && ACTS(_pid); phase[_pid] = saving }
  :: d_step { phase[_pid] == saving; phase[_pid] = releasing }
  :: d_step { phase[_pid] == releasing && holder == _pid + 1; drop(); holder = 0; session = 0 }
  :: d_step { phase[_pid] == releasing; drop() }
  :: d_step { is_due[_pid] && holder == _pid + 1; extend() }
  :: d_step { is_due[_pid] && holder != _pid + 1; drop() }
  :: d_step { is_due[_pid]; is_due[_pid] = false }
  od
}

active proctype time() {
  do
  :: d_step {
       session = session - (session > 0);
       holder = (session > 0 -> holder : 0);
       advance(0); advance(1); advance(2)
     }
  od
}
