# A 64 KiB BIOS that checks its own memory. At each timer tick it verifies and increments a word in 128 pages, then
# writes "." to the serial port, or "X" after a wrong word. It writes "B" once, when it boots.
.code16
boot:
  cli
  xor %ax, %ax
  mov %ax, %ds
  mov %ax, %ss
  mov $0x7000, %sp
  movw $interrupt, 0x20
  movw $0xf000, 0x22
  mov $0x1b, %ecx         # disable the local APIC, so that the PIC reaches the CPU
  rdmsr
  and $0xf7ff, %ax
  wrmsr
.macro put port, value
  mov $\value, %al
  out %al, $\port
.endm
  put 0x20, 0x11          # PIC: vector 8, automatic end of interrupt, only the timer
  put 0x21, 0x08
  put 0x21, 0x04
  put 0x21, 0x03
  put 0x21, 0xfe
  put 0x43, 0x34          # PIT: 18 Hz
  put 0x40, 0
  put 0x40, 0
  mov $0x3f8, %dx
  mov $'B', %al
  out %al, %dx
  xor %cx, %cx
  sti
tick:
  mov $'.', %al
  mov $0x1000, %bx
page:
  mov %bx, %ds
  cmp %cx, 0
  je 1f
  mov $'X', %al
1:
  incw 0
  inc %bh
  cmp $0x90, %bh
  jne page
  inc %cx
  out %al, %dx
  hlt
  jmp tick
interrupt:
  iret
.org 0xfff0
  ljmp $0xf000, $boot
.org 0x10000
