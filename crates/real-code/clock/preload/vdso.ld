/* The file is copied into memory as it is, so it has one segment, whose addresses are its offsets. */
VERSION { LINUX_2.6 { global: __vdso_clock_gettime; local: *; }; }
PHDRS {
    all PT_LOAD FILEHDR PHDRS FLAGS(5);
    dynamic PT_DYNAMIC FLAGS(4);
}
SECTIONS {
    . = SIZEOF_HEADERS;
    .hash : { *(.hash) } :all
    .gnu.hash : { *(.gnu.hash) } :all
    .dynsym : { *(.dynsym) } :all
    .dynstr : { *(.dynstr) } :all
    .gnu.version : { *(.gnu.version) } :all
    .gnu.version_d : { *(.gnu.version_d) } :all
    .dynamic : { *(.dynamic) } :all :dynamic
    .text : { *(.text .text.*) } :all
    .state 2048 : { times = .; QUAD(0) QUAD(0) is_suspended = .; BYTE(0) } :all
}
