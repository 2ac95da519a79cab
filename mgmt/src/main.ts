import { parseArgs } from 'node:util'
import { checkAnswerFile } from '../../installer/answers.command.ts'
import { serveBrowser } from '../../installer/browser/browser.command.ts'
import { install } from '../../installer/install.command.ts'
import { readConfig } from './config.ts'
import { version } from './core/lib/version.ts'
import { shutDownGuests, shutDownGuestsFirst } from './host/guest-shutdown/guest-shutdown.command.ts'
import { planUplink } from './host/management/uplink.command.ts'
import { runConsole } from './menu/console.command.ts'
import { serve } from './serve.ts'
import { simDefaults } from './sim-defaults.ts'

/** The command for users is `limiquantix`, a link to the service's executable. */
const USAGE = `limiquantixd serve [--config FILE] [--sim [--seed VMS] [--state DIR]] [--port PORT] [--ui DIR]
                   [--setup-code-file FILE]
limiquantix answers check FILE
limiquantixd network plan FILE
limiquantix install [--answers FILE [--yes] | --auto]
limiquantixd install-browser look|run DIR
limiquantixd console TTY
limiquantixd guests shutdown
limiquantixd version
`

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    config: { type: 'string' },
    sim: { type: 'boolean', default: false },
    seed: { type: 'string' },
    state: { type: 'string' },
    port: { type: 'string' },
    ui: { type: 'string' },
    'setup-code-file': { type: 'string' },
    answers: { type: 'string' },
    auto: { type: 'boolean', default: false },
    yes: { type: 'boolean', default: false },
  },
})

async function print(result: Promise<{ stdout: string; stderr: string; exitCode: number }>): Promise<void> {
  const { stdout, stderr, exitCode } = await result
  process.stdout.write(stdout)
  process.stderr.write(stderr)
  process.exitCode = exitCode
}

async function main(): Promise<void> {
  if (positionals[0] === 'version') {
    process.stdout.write(`${version}\n`)
    return
  }
  const [command, action, file, ...rest] = positionals
  if (file !== undefined && rest.length === 0) {
    if (command === 'answers' && action === 'check') return await print(checkAnswerFile(file))
    if (command === 'install-browser' && action !== undefined) {
      process.exitCode = await serveBrowser(action, file)
      return
    }
    if (command === 'network' && action === 'plan') return await print(planUplink(file))
  }
  if (command === 'install' && action === undefined) {
    process.exitCode = await install({ answers: values.answers, auto: values.auto, yes: values.yes })
    return
  }
  if (command === 'guests' && action === 'shutdown' && file === undefined) return await shutDownGuests()
  if (command === 'console' && action !== undefined && file === undefined) {
    process.exitCode = await runConsole(action, shutDownGuestsFirst)
    return
  }
  if (command !== 'serve') {
    process.stderr.write(USAGE)
    process.exitCode = 2
    return
  }
  const { config, sim, 'setup-code-file': setupCodeFile, seed, state, port, ui } = values
  const settings = await readConfig(config, sim ? simDefaults({ seed, state, port, ui }) : {})
  await serve(settings, { setupCodeFile })
}

// No top-level await: a single executable can only contain CommonJS.
main().catch((error: unknown) => {
  process.stderr.write(`limiquantixd: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`)
  process.exit(1)
})
