import { readFile } from 'node:fs/promises'
import { decodeExactly } from '../mgmt/src/core/lib/decode-text.ts'
import { type AnswerProblem, parseAnswers } from './answers.ts'

/** The result of the command: text for both streams, and the exit code. */
export interface CommandResult {
  stdout: string
  stderr: string
  exitCode: 0 | 1
}

/** `limiquantix answers check FILE`: reports all problems as `FILE:line:column: message`, exit code 1. */
export async function checkAnswerFile(file: string): Promise<CommandResult> {
  let bytes: Buffer
  try {
    bytes = await readFile(file)
  } catch (error) {
    return failed(`${file}: cannot be read (${errorCode(error)})\n`)
  }
  const decoded = decodeExactly(bytes)
  if ('message' in decoded) return failed(`${file}:${decoded.line}:1: ${decoded.message}\n`)
  const result = parseAnswers(decoded.text)
  const lines = (problems: readonly AnswerProblem[], kind = '') =>
    problems.map(({ line, column, message }) => `${file}:${line}:${column}: ${kind}${message}\n`).join('')
  if (!result.ok) return failed(lines(result.problems))
  return { stdout: `${file}: fine\n`, stderr: lines(result.notes, 'note: '), exitCode: 0 }
}

const failed = (stderr: string): CommandResult => ({ stdout: '', stderr, exitCode: 1 })

const errorCode = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : 'unknown error'
