# A 64 KiB BIOS that checks its memory and its IDE disk, and costs an emulator almost nothing.
#
# It writes single bytes to COM1, so that a migration cannot split a message:
#   0x80 + n  heartbeat n modulo 128, eight times a second      B  has booted
#   M         a page has a wrong checksum                       R  is about to reboot
#   D         a sector is wrong, or the disk reports an error   H  is about to power off
# R or H on COM2 makes it reboot or power off. So does the ACPI power button.
#
# The 32-bit words of each of 128 pages add up to the page's segment plus the number of laps, which is kept in a register.
# Before each heartbeat, all 16-bit words of one of 16 sectors are incremented.
.code16
.set first_page, 0x1000
.set pages_end, 0x9000
.set sector_values, 0x600
.set has_disk, 0x700
.set disk_has_interrupted, 0x701
.set acpi, 0xb000

.macro put port, value
  mov $\port, %dx
  mov $\value, %al
  out %al, %dx
.endm
.macro get port
  mov $\port, %dx
  in %dx, %al
.endm
.macro configure address, value
  mov $0xcf8, %dx
  mov $\address, %eax
  out %eax, %dx
  mov $0xcfc, %dx
  mov $\value, %eax
  out %eax, %dx
.endm

boot:
  cli
  cld
  xor %ax, %ax
  mov %ax, %ds
  mov %ax, %ss
  mov $0x7000, %sp
  movl $0xf0000000 + interrupt, 0x70 * 4
  movl $0xf0000000 + disk_interrupt, 0x76 * 4
  movl $0xf0000000 + interrupt, 0x77 * 4
  movl $0xf0000000 + interrupt, 0x0f * 4
  mov $0x1b, %ecx               # disable the local APIC, so that the PICs reach the CPU
  rdmsr
  and $0xf7ff, %ax
  wrmsr
  put 0x20, 0x11                # PICs: automatic end of interrupt, only the RTC and the disk
  put 0x21, 0x08
  put 0x21, 0x04
  put 0x21, 0x03
  put 0x21, 0xfb
  put 0xa0, 0x11
  put 0xa1, 0x70
  put 0xa1, 0x02
  put 0xa1, 0x01                # the slave needs an explicit one, or two pending interrupts make only one edge
  put 0xa1, 0xbe
  put 0x43, 0x30                # PIT: one shot, so that it stops waking the emulator
  put 0x40, 1
  put 0x40, 0
  put 0x70, 0x0a                # RTC: 8 Hz
  put 0x71, 0x2d
  put 0x70, 0x0b
  put 0x71, 0x42
  put 0x70, 0x0c
  get 0x71
  configure 0x80000b40, acpi + 1
  configure 0x80000b80, 1
  mov $acpi + 2, %dx            # enable the power button
  mov $0x100, %ax
  out %ax, %dx
  put 0x3f8, 'B'
  sti

  mov $first_page, %bx          # fill the pages with data that does not compress
  rdtsc
fill_page:
  mov %bx, %es
  xor %di, %di
  movzx %bx, %edx
  mov $1023, %cx
1:
  imul $1664525, %eax
  add $1013904223, %eax
  stosl
  sub %eax, %edx
  loop 1b
  mov %edx, %es:(%di)
  inc %bh
  cmp $pages_end, %bx
  jne fill_page

  put 0x1f6, 0xe0
  get 0x1f7
  and $0x40, %al
  mov %al, has_disk
  xor %si, %si                  # si counts heartbeats
  test %al, %al
  jz 2f
1:
  call read_sector
  mov %ax, (%di)
  inc %si
  cmp $16, %si
  jne 1b
2:
  xor %si, %si
  xor %ebp, %ebp                # ebp counts laps, and bx is the next page
  mov $first_page, %bx

tick:
.ifndef keep_tlb
  mov %cr4, %eax                # toggling PSE flushes TCG's TLB, whose stale entries hide writes (see docs/lab.md)
  xor $0x10, %eax
  mov %eax, %cr4
.endif
  call check_pages
  cmpb $0, has_disk
  je 1f
  call update_sector
1:
  mov %si, %ax
  or $0x80, %al
  mov $0x3f8, %dx
  out %al, %dx
  inc %si
  hlt
  mov $acpi, %dx
  in %dx, %ax
  test $0x100, %ax
  jnz power_off
  get 0x2fd
  test $1, %al
  jz tick
  get 0x2f8
  cmp $'H', %al
  je power_off
  put 0x3f8, 'R'
1:                              # repeated, because a migration does not carry QEMU's pending request
  put 0xcf9, 6
  hlt
  jmp 1b
power_off:
  put 0x3f8, 'H'
1:
  mov $acpi + 4, %dx
  mov $0x2000, %ax
  out %ax, %dx
  hlt
  jmp 1b

check_pages:                    # the next eight
  mov %bx, %es
  movzx %bx, %eax
  add %ebp, %eax
  mov $4092, %di
1:
  sub %es:(%di), %eax
  sub $4, %di
  jns 1b
  test %eax, %eax
  jz 2f
  put 0x3f8, 'M'
2:
  incl %es:0
  inc %bh
  test $7, %bh
  jnz check_pages
  cmp $pages_end, %bx
  jne 3f
  mov $first_page, %bx
  inc %ebp
3:
  ret

update_sector:
  call read_sector
  cmp %ax, (%di)
  je 1f
  put 0x3f8, 'D'
1:
  incw (%di)
  mov $0x30, %cl
  call command
  movb $0, disk_has_interrupted
  mov (%di), %ax
  mov $0x1f0, %dx
  mov $256, %cx
2:
  out %ax, %dx
  loop 2b
3:                              # only the interrupt ends a write: QEMU clears BSY while a failed one awaits its retry
  cli
  cmpb $0, disk_has_interrupted
  jne await_disk
  sti
  hlt
  jmp 3b

read_sector:                    # returns its last word in ax, and its entry of sector_values in di
  mov $0x20, %cl
  call command
  mov $0x1f0, %dx
  mov $256, %cx
1:
  in %dx, %ax
  loop 1b
  mov %si, %di
  and $15, %di
  shl %di
  add $sector_values, %di
  ret

command:                        # cl, for sector 2048 + 128 * (si modulo 16)
  put 0x1f2, 1
  mov %si, %ax
  and $15, %ax
  shl $7, %ax
  add $2048, %ax
  inc %dx
  out %al, %dx
  inc %dx
  mov %ah, %al
  out %al, %dx
  put 0x1f5, 0
  mov $0x1f7, %dx
  mov %cl, %al
  out %al, %dx
await_disk:
  cli
  get 0x1f7
  test $0x80, %al
  jz 1f
  sti
  hlt
  jmp await_disk
1:
  sti
  test $1, %al
  jz 2f
  put 0x3f8, 'D'
2:
  ret

disk_interrupt:
  movb $1, disk_has_interrupted
interrupt:
  push %ax
  in $0x71, %al
  mov $0x20, %al
  out %al, $0xa0
  pop %ax
  iret
.org 0xfff0
  ljmp $0xf000, $boot
.org 0x10000
