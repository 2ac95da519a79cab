import { dlopen } from 'node:ffi'
import { readFileSync } from 'node:fs'

/** Open files that systemd holds for a unit, so that they stay open while it restarts. */
export interface DescriptorStore {
  /** By name. */
  readonly inherited: ReadonlyMap<string, number>
  keep(name: string, descriptor: number): void
  release(name: string): void
}

const FIRST_DESCRIPTOR = 3
/** MLOCK_ONFAULT: only the pages in use, not the whole executable. */
const PAGES_IN_USE = 1

/** What a unit needs of systemd and the kernel to work without child processes and disk access. Node has no API for it. */
export function residentUnit(env = process.env) {
  const { mlock2 } = dlopen('libc.so.6', {
    mlock2: { arguments: ['uint64', 'uint64', 'uint32'], return: 'int32' },
  }).functions
  const { sd_pid_notify_with_fds } = dlopen('libsystemd.so.0', {
    sd_pid_notify_with_fds: { arguments: ['int32', 'int32', 'string', 'buffer', 'uint32'], return: 'int32' },
  }).functions
  const send = (message: string, descriptor?: number): number =>
    sd_pid_notify_with_fds(0, 0, message, Buffer.from(Int32Array.of(descriptor ?? 0).buffer), descriptor ? 1 : 0)

  const names = env.LISTEN_FDS === undefined ? [] : (env.LISTEN_FDNAMES?.split(':') ?? [])
  const descriptors: DescriptorStore = {
    inherited: new Map(names.map((name, index) => [name, FIRST_DESCRIPTOR + index])),
    keep(name, descriptor) {
      const result = send(`FDSTORE=1\nFDPOLL=0\nFDNAME=${name}`, descriptor)
      if (result <= 0) throw new Error(`systemd does not hold ${name} open (${result})`)
    },
    release: name => void send(`FDSTOREREMOVE=1\nFDNAME=${name}`),
  }
  return {
    descriptors,
    notify: (assignment: string): void => void send(assignment),
    /**
     * Keeps the code of the process in memory; false when that is not permitted. Its heap stays there because hosts have
     * no swap, and must not be locked: V8 aborts when it cannot discard a page.
     */
    lockCode(): boolean {
      const files = [...readFileSync('/proc/self/maps', 'utf8').matchAll(/^(\w+)-(\w+) r.* \//gm)]
      const ranges = files.map(([, start, end]) => [BigInt(`0x${start}`), BigInt(`0x${end}`)] as const)
      return ranges.every(([start, end]) => mlock2(start, end - start, PAGES_IN_USE) === 0)
    },
  }
}
