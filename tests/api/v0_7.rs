//! What 0.7.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;
