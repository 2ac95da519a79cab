import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Access } from '../client/settings.ts'
import { parseJson, UsageError } from '../commands/values.ts'

/** A host or cluster that the user has logged in to. */
export interface Context extends Access {
  name: string
  /** Set if `login` created the token, which `logout` then deletes. */
  tokenId?: string
}

export interface Config {
  current?: string | undefined
  contexts: Context[]
}

const configPath = () =>
  process.env.LQX_CONFIG || join(process.env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'lqx/config.json')

export function readConfig(): Config {
  const path = configPath()
  return { contexts: [], ...(existsSync(path) && (parseJson(readFileSync(path, 'utf8'), path) as object)) }
}

export function writeConfig(config: Config): void {
  const path = configPath()
  const draft = `${path}.${process.pid}`
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  writeFileSync(draft, `${JSON.stringify(config, undefined, 2)}\n`, { mode: 0o600, flag: 'wx', flush: true })
  renameSync(draft, path)
}

export function contextOf(config: Config, name = process.env.LQX_CONTEXT || config.current): Context {
  const context = config.contexts.find(each => each.name === name)
  if (context) return context
  if (config.contexts.length === 0)
    throw new UsageError('You are not logged in. Run "lqx login HOST", or set LQX_URL and LQX_TOKEN.')
  const names = config.contexts.map(each => each.name).join(', ')
  throw new UsageError(
    `${name ? `There is no context "${name}".` : 'No context is selected.'} Run "lqx context use" with one of: ${names}.`,
  )
}
