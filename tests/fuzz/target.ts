import type { Random } from '../../mgmt/src/testing/simulation/random.ts'

/** A parser under test. */
export interface Target {
  kind: 'text' | 'binary'
  /** Valid inputs, which are the same in every run. */
  samples: Buffer[]
  /** Returns whether the input was accepted. Whatever it throws is a finding, so it catches the parser's own errors. */
  parse(input: Buffer, random: Random): boolean | Promise<boolean>
}

/** Whether `parse` succeeds. Only errors of the class `own` count as a refusal. */
export async function accepts(own: abstract new (...args: never[]) => Error, parse: () => unknown): Promise<boolean> {
  try {
    await parse()
    return true
  } catch (error) {
    if (error instanceof own) return false
    throw error
  }
}

export const asBuffers = (...texts: string[]): Buffer[] => texts.map(text => Buffer.from(text))
