import type { WaveAction, WaveVm } from './wave.schema.ts'

export type WaveVerb = WaveAction | 'end-test' | 'cancel' | 'remove'
type Judged = Pick<WaveVm, 'status' | 'action' | 'copiedAt'>

const BUSY: Record<WaveAction, string> = {
  copy: 'is being copied',
  test: 'is being tested',
  'cut-over': 'is being cut over',
  return: 'is returning to VMware',
}

/** Completes a sentence that begins with the name of the VM. The service refuses by it, and the UI disables by it. */
export function whyNot(verb: WaveVerb, { status, action, copiedAt }: Judged): string | undefined {
  const busy = action === null ? undefined : BUSY[action]
  const unfinished = status === 'cutting-over' || status === 'streaming' ? 'has an unfinished cutover' : undefined
  const done = status === 'cut-over' ? 'has been cut over' : undefined
  switch (verb) {
    case 'copy':
      return busy ?? unfinished ?? done
    case 'test':
      return busy ?? unfinished ?? done ?? (copiedAt === null ? 'has not been copied yet' : undefined)
    case 'end-test':
      return action === 'test' ? undefined : 'is not being tested'
    case 'cut-over':
      return action === 'test' ? undefined : (busy ?? done)
    case 'return':
      if (action === 'return') return busy
      return (unfinished ?? done) ? undefined : 'has not been cut over'
    case 'cancel':
      if (status === 'streaming') return 'needs its source until its disks are copied'
      return action === null ? 'has nothing to cancel' : undefined
    case 'remove':
      return busy ?? unfinished
  }
}
