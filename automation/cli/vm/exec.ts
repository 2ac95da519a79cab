import type { Command } from 'commander'
import { EXIT } from '../exit.ts'
import { wholeNumber } from '../options.ts'
import { Session, segment } from '../session.ts'
import { readText, say } from '../terminal.ts'
import { awaitAgent } from './agent.ts'

interface Result {
  exitCode: number | null
  stdout: string
  stderr: string
  truncated: boolean
}

export function execCommand(command: Command): void {
  command
    .usage('[options] <vm> -- <command...>')
    .argument('<vm>')
    .argument('<command...>', "a program and its arguments, or one line for the guest's shell")
    .option('-i, --stdin', 'pass standard input to the command')
    .option('--timeout <seconds>', 'how long to wait, at most 120', wholeNumber, 120)
    .action(async (vm: string, words: string[], { stdin, timeout }: { stdin?: true; timeout: number }) => {
      const session = new Session(command)
      const body = {
        command: words.length === 1 ? words[0] : words,
        input: stdin ? await readText('-') : '',
        timeoutSeconds: timeout,
      }
      await awaitAgent(session.client, `/vms/${segment(vm)}`)
      const request = { body, once: true, silenceMs: (timeout + 60) * 1000 }
      const result = await session.client.change<Result>('POST', `/vms/${segment(vm)}/guest/actions/run`, request)
      if (session.options.json) session.show(result)
      else {
        process.stdout.write(result.stdout)
        process.stderr.write(result.stderr)
      }
      if (result.truncated) say('lqx: The output was truncated.')
      if (result.exitCode === null) say('lqx: The command was killed by a signal.')
      const code = result.exitCode ?? EXIT.failed
      // Windows has wider exit codes, whose lowest byte may be 0.
      process.exitCode = code >= 0 && code <= 255 ? code : EXIT.failed
    })
}
