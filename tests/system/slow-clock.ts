import { existsSync } from 'node:fs'
import { type BootOptions, chosenAccelerator, EmulatedMachine } from './emulated-machine.ts'
import { setUp, TO_BE_SAVED } from './saved-host.ts'

const LIBFAKETIME = '/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1'

/**
 * A clock for emulated machines that runs slower than the real one. To their software the processors are that many times
 * faster: its regular work takes a smaller share of them, and it gets more done before a timeout.
 */
export class SlowClock {
  private readonly factor: number
  /** When it showed the real time, in milliseconds since 1970. */
  readonly since: number

  private constructor(factor: number, since: number) {
    this.factor = factor
    this.since = since
  }

  /** Undefined with KVM, where machines are fast enough. */
  static async ifEmulated(factor: number, since = Date.now()): Promise<SlowClock | undefined> {
    if ((await chosenAccelerator()) === 'kvm') return undefined
    if (!existsSync(LIBFAKETIME)) throw new Error('libfaketime is not installed; run scripts/prerequisites.sh')
    return new SlowClock(factor, since)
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
  async boot(name: string, options: BootOptions): Promise<EmulatedMachine> {
    const environment = this.environment()
    Object.assign(process.env, environment)
    try {
      // Linux would count the interrupts of the timer against cycles of the processor, and find too few.
      const kernelArguments = [...(options.kernelArguments ?? []), 'no_timer_check']
      return await EmulatedMachine.boot(name, { ...options, kernelArguments })
    } finally {
      for (const variable of Object.keys(environment)) delete process.env[variable]
    }
  }

  /** In place of `resumeHost`: the kernel of the saved host has measured its processor against the real clock. */
  async newHost(name: string, options: Pick<BootOptions, 'forwards' | 'extraArgs'> = {}): Promise<EmulatedMachine> {
    const extraArgs = [...TO_BE_SAVED.extraArgs, ...(options.extraArgs ?? [])]
    await setUp(await this.boot(name, { ...options, extraArgs }))
    // This one has no setup code any more.
    const machine = await EmulatedMachine.attach(name)
    if (machine === undefined) throw new Error(`${name} has ended`)
    return machine
  }
}
