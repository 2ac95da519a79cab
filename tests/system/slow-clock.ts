import { existsSync } from 'node:fs'
import { type BootOptions, Machine } from './machine.ts'

const LIBFAKETIME = '/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1'

/**
 * A clock for emulated machines that runs slower than the real one. To their software the processors are that many times
 * faster: its regular work takes a smaller share of them, and its timeouts are those of a real server.
 */
export class SlowClock {
  private readonly factor: number
  /** When it showed the real time, in milliseconds since 1970. */
  readonly since: number

  constructor(factor: number, since = Date.now()) {
    if (!existsSync(LIBFAKETIME)) throw new Error('libfaketime is not installed; run scripts/prerequisites.sh')
    this.factor = factor
    this.since = since
  }

  /** The environment of a program that starts now. libfaketime begins with the real time plus an offset. */
  private environment(): Record<string, string> {
    const behind = ((Date.now() - this.since) * (1 - 1 / this.factor)) / 1000
    return {
      LD_PRELOAD: LIBFAKETIME,
      FAKETIME: `-${behind.toFixed(3)} x${1 / this.factor}`,
      NO_FAKE_STAT: '1',
      // Its shared memory would stay behind when the emulator is killed.
      FAKETIME_DISABLE_SHM: '1',
    }
  }

  /** Boots a machine with this clock, one at a time: the emulator inherits the environment of this process. */
  async boot(name: string, options: BootOptions): Promise<Machine> {
    const environment = this.environment()
    Object.assign(process.env, environment)
    try {
      // Linux would count the interrupts of the timer against cycles of the processor, and find too few.
      return await Machine.boot(name, { ...options, kernelArguments: ['no_timer_check'] })
    } finally {
      for (const variable of Object.keys(environment)) delete process.env[variable]
    }
  }
}
