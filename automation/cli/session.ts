import type { Command } from 'commander'
import type { Task } from '../../mgmt/api-types.ts'
import { Client } from '../client/client.ts'
import type { Losses } from '../client/losses.ts'
import { type Settings, settingsOf } from '../client/settings.ts'
import { isValues, UsageError, type Values } from '../commands/values.ts'
import { contextOf, readConfig } from './config.ts'
import { EXIT } from './exit.ts'
import { checkColumns, details, formatBytes, guessColumns, pick, table } from './format.ts'
import { bar, confirm, isInteractive, print, say, status } from './terminal.ts'

export interface Options extends Values {
  context?: string
  site?: string
  json?: boolean
  columns?: string
  wait?: boolean
}

/** A stored token is never combined with an address or a fingerprint from the environment. */
export function settingsFor(context: string | undefined, site?: string): Settings {
  const isFromEnvironment = context === undefined && process.env.LQX_URL
  const settings = isFromEnvironment ? settingsOf() : settingsOf(contextOf(readConfig(), context), {})
  return site === undefined ? settings : { ...settings, site: segment(site) }
}

export function segment(name: string): string {
  // These would change which operation the URL names.
  if (/^\.{0,2}$/.test(name)) throw new UsageError(`"${name}" is not a name or an id.`)
  return encodeURIComponent(name)
}

function showProgress({ title, progress, log }: Task): void {
  const bytes = progress?.unit === 'bytes' ? formatBytes(progress.done) : ''
  status([title, progress && bar(progress.done, progress.total), bytes, log.at(-1)?.message].filter(Boolean).join(' '))
}

/** Of a command that is written by hand, a derived one, and one whose body has a switch of that name. */
const LOSS_KEYS = ['acceptLoss', 'accept-loss', 'via-accept-loss']

/** Also asks with `--yes`, which was typed without knowing the losses. */
async function askToAccept({ lines }: Losses): Promise<boolean> {
  say('This would lose data or protection:')
  for (const line of lines) say(`  ${line}`)
  await confirm('Accept the loss?', '')
  return true
}

/** What one run of a command works with. */
export class Session {
  readonly options: Options
  private connected: Client | undefined

  constructor(command: Command) {
    this.options = command.optsWithGlobals()
  }

  get client(): Client {
    this.connected ??= new Client(settingsFor(this.options.context, this.options.site), {
      onRetry: error => status(`Waiting: ${error.message}`),
      acceptLoss: LOSS_KEYS.map(key => this.options[key])
        .find(Array.isArray)
        ?.join(),
      onLoss: isInteractive() && !this.options['dry-run'] ? askToAccept : undefined,
    })
    return this.connected
  }

  show(result: unknown, defaultColumns?: string): void {
    const { json, columns } = this.options
    if (result === undefined) return
    const items = [result].flat()
    const chosen = (columns ?? defaultColumns)?.split(',') ?? guessColumns(items)
    if (columns) checkColumns(items, chosen)
    const picked = json && columns ? items.map(item => pick(item, chosen)) : items
    if (json) print(JSON.stringify(Array.isArray(result) ? picked : picked[0], undefined, 2))
    else if (isValues(result) && !columns) print(details(result).join('\n'))
    else if (items.length === 0 && process.stdout.isTTY) say('Nothing found.')
    else print(table(items, chosen, process.stdout.isTTY))
  }

  async follow(taskId: string): Promise<Task> {
    const leave = () => {
      const { site } = this.options
      say(`The task continues. To cancel it: lqx${site ? ` --site ${site}` : ''} task cancel ${taskId}`)
      process.exit(EXIT.interrupted)
    }
    process.once('SIGINT', leave)
    try {
      const task = await this.client.taskDone(taskId, { onProgress: process.stderr.isTTY ? showProgress : undefined })
      say(`${task.title}: done`)
      return task
    } finally {
      process.off('SIGINT', leave)
    }
  }

  /** Waits for the task of a response, or prints its id with `--no-wait`. */
  async finish(accepted: { taskId: string }): Promise<void> {
    const { wait = true, json } = this.options
    if (wait) await this.follow(accepted.taskId)
    if (json) this.show(accepted)
    else if (!wait) print(accepted.taskId)
  }
}
