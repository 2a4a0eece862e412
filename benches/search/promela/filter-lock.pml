/* models/algorithms/filter-lock.toml. With DEFECT, a rival on the same level is passed. */
#define N SIZE
#ifdef DEFECT
#define BELOW <=
#else
#define BELOW <
#endif

byte level[N], victim[N], inside;

active [N] proctype process() {
  byte goal, rival;
idle:      goal = 1;
climbing:  if
           :: d_step { goal < N; level[_pid] = goal } goto announced
           :: d_step { goal == N; inside++; assert(inside == 1) } goto critical
           fi;
announced: if :: d_step { victim[goal] = _pid; rival = 0 } fi;
scanning:  if
           :: d_step { rival < N && (rival == _pid || level[rival] BELOW goal); rival++ } goto scanning
           :: d_step { rival == N || victim[goal] != _pid; goal++ } goto climbing
           fi;
critical:  if :: d_step { level[_pid] = 0; inside-- } goto idle fi;
}
