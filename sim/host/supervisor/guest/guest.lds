/* The supervisor copies the file into memory as it is, so it must be laid out like its image.
   All processes share that copy, so its dynamic section is marked as read-only. Before glibc 2.35,
   the loader writes to that of a preloaded library anyway, so its segment is writable. glibc takes
   the first segment address that is not zero for the start of a vDSO. */
PHDRS {
  code PT_LOAD FILEHDR PHDRS FLAGS(5);
  data PT_LOAD FLAGS(6);
  dynamic PT_DYNAMIC FLAGS(4);
  stack PT_GNU_STACK FLAGS(6);
}
SECTIONS {
  . = 0x100000 + SIZEOF_HEADERS;
  .dynsym : { *(.dynsym) } :code
  .text : { *(.text .text.* .rodata .rodata.*) } :code
  . = ALIGN(4096);
  .dynamic : { *(.dynamic) } :data :dynamic
  /DISCARD/ : { *(.comment .eh_frame .eh_frame_hdr .note .note.*) }
}
VERSION { LINUX_2.6 { global: __vdso_*; }; }
