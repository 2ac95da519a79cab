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

/** The fields of a type at every depth, such as `guest.type`. */
type Fields<T> = T extends readonly (infer Item)[]
  ? Fields<Item>
  : T extends object
    ? { [Key in keyof T & string]-?: Key | `${Key}.${Fields<T[Key]>}` }[keyof T & string]
    : never

/** A schema that lacks an optional field has a matching type, yet refuses each result with it. This makes that a type error. */
export type SchemaOf<Result, Checked> = z.ZodType<Checked> &
  NoInfer<z.ZodType<Result> & Record<Exclude<Fields<Result>, Fields<Checked>>, 'is missing from the schema'>>

/** `parsers.main.ts` has to list it. */
export const defineParser = <Input, Result, Checked>(
  parser: Omit<Parser<Input, Result>, 'result'> & { result: SchemaOf<Result, Checked> },
): Parser<Input, Result> => parser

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
