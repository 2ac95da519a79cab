import { CommanderError } from 'commander'
import { complete } from './completion.ts'
import { EXIT, report } from './exit.ts'
import { programFor } from './program.ts'

async function main(args: string[]): Promise<void> {
  const program = await programFor(args)
  if (args[0] !== '__complete') return void (await program.parseAsync(args, { from: 'user' }))
  await complete(program, args.slice(1))
  // A connection to a host that does not respond would keep the shell waiting.
  process.stdout.write('', () => process.exit())
}

// The reader has had enough, as in `lqx vm list | head`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') report(error)
  process.exit()
})

main(process.argv.slice(2)).catch(error => {
  if (error instanceof CommanderError) process.exitCode ||= error.exitCode === 0 ? 0 : EXIT.usage
  else report(error)
})
