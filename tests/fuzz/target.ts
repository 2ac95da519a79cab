import { ApiError } from '../../mgmt/src/core/api/errors.ts'
import { parsers } from '../../mgmt/src/core/parsers/index.ts'
import type { Parser, ReadPart } from '../../mgmt/src/core/parsers/parser.ts'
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

/** Runs a parser as the service does. A result or a read that the service would not accept is a finding. */
export const checked = <Input, Result>(parser: Parser<Input, Result>, input: Input, read?: ReadPart): Promise<Result> =>
  parsers.run(parser, input, { caller: 'fuzzer', ...(read && { read }) }).catch((error: unknown) => {
    throw error instanceof ApiError && error.code === 'unavailable' ? error.cause : error
  })

export const asBuffers = (...texts: string[]): Buffer[] => texts.map(text => Buffer.from(text))
