/* models/algorithms/mcs-lock.toml. With DEFECT, the swap takes two steps. 0 is no process. */
#define N SIZE
#define ME (_pid + 1)

byte tail, next[N + 1], inside;
bool blocked[N + 1];

active [N] proctype process() {
  byte ahead;
  do
  :: next[ME] = 0;
#ifdef DEFECT
     ahead = tail; tail = ME;
#else
     d_step { ahead = tail; tail = ME };
#endif
     if
     :: atomic { ahead == 0; inside++; assert(inside == 1) }
     :: ahead != 0;
        blocked[ME] = true;
        next[ahead] = ME;
end1:   atomic { !blocked[ME]; inside++; assert(inside == 1) }
     fi;
     if
     :: atomic { next[ME] == 0; inside-- };
        if
        :: atomic { tail == ME; tail = 0 }
        :: tail != ME;
end2:      next[ME] != 0; blocked[next[ME]] = false
        fi
     :: atomic { next[ME] != 0; inside-- }; blocked[next[ME]] = false
     fi
  od
}
