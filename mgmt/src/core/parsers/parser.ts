import type { z } from 'zod'

/** Parsers of what users send. They run in sandboxed processes, so their input and their result travel as JSON. */

/** The parsers of a group share a process, and nothing that they read reaches the process of another group. */
export type ParserGroup = 'documents' | 'files' | 'logins' | 'passwords'

/** A parser that asks for the parts of a file that it needs. */
export type Reading<Result> = Generator<{ position: number; length: number }, Result, Uint8Array>

export interface Parser<Input, Result> {
  name: string
  group: ParserGroup
  /** Refuses its input with an `ApiError`. */
  parse(input: Input): Result | Promise<Result> | Reading<Result>
  /** The service does not trust the process, and checks every result. */
  result: z.ZodType<Result>
}

/** `parsers.main.ts` has to list it. */
export const defineParser = <Input, Result>(parser: Parser<Input, Result>): Parser<Input, Result> => parser

/** Returns up to `length` bytes, fewer at the end of the file. */
export type ReadPart = (position: number, length: number) => Promise<Uint8Array>

export interface ParseOptions {
  /** Callers take turns, however much each of them sends. */
  caller: string
  read?: ReadPart
}

export interface Parsers {
  /** Throws the parser's refusal, `rate_limited` when too much of the caller's input is waiting, or `unavailable`. */
  run<Input, Result>(parser: Parser<Input, Result>, input: Input, options: ParseOptions): Promise<Result>
}
