import type { Inspection } from './bytes.rules.ts'

/** Runs an inspection. `read` returns up to `length` bytes from `position`, fewer at the end of the file. */
export async function runInspection<T>(
  inspection: Inspection<T>,
  read: (position: number, length: number) => Promise<Uint8Array>,
): Promise<T> {
  let step = inspection.next()
  while (!step.done) step = inspection.next(await read(step.value.position, step.value.length))
  return step.value
}
