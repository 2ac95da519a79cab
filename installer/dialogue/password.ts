import { Password } from '../../mgmt/src/auth/auth.schema.ts'
import { problemOf } from './problem.ts'
import type { Terminal } from './terminal.ts'

/** A new password, typed twice and shown only on request; undefined when it is left empty. */
export async function password(terminal: Terminal, words: string): Promise<string | undefined> {
  terminal.write(`${words}Tab shows what you type.\n`)
  for (;;) {
    const first = await terminal.secret('Password: ')
    if (first === '') return undefined
    const problem = problemOf(Password, first)
    if (problem !== undefined) terminal.write(`  ${problem}\n`)
    else if ((await terminal.secret('Repeat: ')) === first) return first
    else terminal.write('  The passwords do not match.\n')
  }
}
