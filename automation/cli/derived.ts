import { type Command, Option } from 'commander'
import type { Change, Cluster, Vm } from '../../mgmt/api-types.ts'
import { isOnlyUnderWay } from '../../mgmt/src/vms/hardware/under-way.rules.ts'
import { hasCode } from '../client/errors.ts'
import { type CommandSpec, nameFieldOf } from '../commands/derive.ts'
import { isValues, keepCurrent, UsageError, type Values, valueAt } from '../commands/values.ts'
import { report } from './exit.ts'
import { table } from './format.ts'
import { ARRANGED, COLUMNS, DEFAULT_LIMITS, DOCUMENTS } from './listings.ts'
import {
  addFields,
  BODY_OPTION,
  COLUMNS_OPTION,
  collect,
  readBody,
  readFields,
  requireFields,
  unset,
  wholeNumber,
} from './options.ts'
import { finishChange, prepareConfirmation } from './pending-change.ts'
import { Session, segment } from './session.ts'
import { confirm, printDocument, say } from './terminal.ts'
import { VERDICTS } from './verdicts.ts'
import { awaitAgent } from './vm/agent.ts'
import { deviceNamed } from './vm/device-names.ts'

interface Call {
  spec: CommandSpec
  path: string
  query: Values
  body: Values | undefined
}

/** How a command that is written by hand extends the derived one. */
export interface Hooks {
  /** Completes the body. */
  refine?(session: Session, body: Values): Promise<void>
  /** Shows the consequences, before the command asks for confirmation. */
  preview?(session: Session, body: Values): Promise<void>
  /** Returns those of the names that the command acts on, before it acts on any. */
  select?(session: Session, names: string[], body: Values): Promise<string[]>
  /** Runs before each request, once the user has confirmed it. */
  prepare?(session: Session, path: string): Promise<void>
  /** Sends the request and shows its result, instead of the derived command. */
  perform?(session: Session, call: Call): Promise<void>
}

/** It has another name where the body has a field `acceptLoss` too. */
const lossFlagOf = ({ query }: CommandSpec) => query.find(({ path }) => path[0] === 'acceptLoss')?.flag

const POWER_AFTER: Record<string, string> = { startVm: 'running', stopVm: 'off', shutdownVm: 'off' }

async function read(session: Session, { spec, path, query }: Call): Promise<unknown> {
  if (spec.pageSize) {
    const max = Number(session.options.limit) || Number.POSITIVE_INFINITY
    return session.client.list(path, { query: { ...query, limit: Math.min(max, spec.pageSize) }, max })
  }
  const result = await session.client.get<Values>(path, { query })
  return spec.id.startsWith('list') ? (result.items ?? result) : result
}

/** Adds the current values that the options would reset, and returns the ETag to send. */
async function merge({ client, options }: Session, { spec, path, query, body }: Call): Promise<string | undefined> {
  const replaces = spec.method === 'PUT' || (spec.method === 'PATCH' && Object.values(body ?? {}).some(isValues))
  if (!body || !replaces || options.body !== undefined) return undefined
  try {
    const current = await client.request('GET', path, { query: { hostId: query.hostId } })
    keepCurrent(spec.method, spec.fields, body, current.body)
    return current.etag
  } catch (error) {
    if (!hasCode(error, 'not_found', 'method_not_allowed')) throw error
  }
  // A disk or network adapter can only be read as a part of its VM. This also reports an unknown VM or host.
  const [, owner, list = '', name = ''] = /^(\/(?:vms|hosts)\/[^/]+)(?:\/(disks|nics)\/(.+))?/.exec(path) ?? []
  const vm = owner && (await client.get<Vm>(owner))
  const device = vm && list && (await deviceNamed(client, vm, list as 'disks' | 'nics', decodeURIComponent(name)))
  keepCurrent(spec.method, spec.fields, body, device)
  return undefined
}

/** A host that leaves the cluster takes the task of its removal along, and accepts the cluster's tokens no longer. */
async function hasLeft({ client }: Session, { spec }: Call, hostId: unknown, error: unknown): Promise<boolean> {
  if (spec.id !== 'removeClusterMember') return false
  if (!hasCode(error, 'not_found')) return hasCode(error, 'unauthenticated')
  return (await client.get<Cluster>('/cluster')).members.every(({ id }) => id !== hostId)
}

async function change(session: Session, call: Call, subject: string): Promise<void> {
  const { spec, path, query, body } = call
  const { client, options } = session
  if (spec.id === 'confirmPendingChange') await prepareConfirmation(session, path)
  const etag = (await merge(session, call)) ?? '*'
  if (body) await requireFields(spec.fields, body)
  const content = spec.sends === 'file' ? await (await import('./files.ts')).fileBody(String(options.file)) : { body }
  const request = { query, once: spec.once, ...(spec.needsEtag && { etag }), ...content }
  const { status, body: result } = await client.request<Values | undefined>(spec.method, path, request)
  if (status === 202 && typeof result?.taskId === 'string') {
    return session.finish({ ...result, taskId: result.taskId }).catch(async error => {
      if (!(await hasLeft(session, call, result.resourceId, error))) throw error
      say(`${subject}: done`)
      if (options.json) session.show(result)
    })
  }
  if (status === 202 && result?.confirmWithinSeconds) return finishChange(session, result as unknown as Change)
  const isEcho = (spec.method !== 'POST' || result?.config !== undefined) && !query.dryRun
  if (options.json || !isEcho) session.show(result)
  const problem = VERDICTS[spec.id]?.(result as never)
  if (problem) throw new Error(`The test failed. ${problem}`)
  if (isEcho || result === undefined || spec.id in VERDICTS)
    say(`${subject}: ${query.dryRun ? 'would succeed' : 'done'}`)
  if (valueAt(result, ['state', 'restartRequired']))
    say(
      isOnlyUnderWay(valueAt(result, ['state']) ?? {})
        ? 'The guest is resizing its memory.'
        : 'Some changes take effect when the VM is rebooted.',
    )
}

async function perform(session: Session, call: Call, subject: string): Promise<void> {
  const { spec, path, query, body } = call
  const columns = COLUMNS[spec.id]
  const [, vmOfGuest] = /^(\/vms\/[^/]+)\/guest\//.exec(path) ?? []
  if (vmOfGuest && !path.endsWith('/repeat-first-boot')) await awaitAgent(session.client, vmOfGuest)
  if (spec.returns === 'events') {
    const { printEvents } = await import('./events.ts')
    return printEvents(session, path, query, item => table([item], columns?.split(',') ?? [], false))
  }
  if (spec.returns === 'file') {
    const response = await session.client.stream(spec.method, path, { query, body, once: spec.once })
    const { download } = await import('./files.ts')
    return download(response, session.options.output as string | undefined)
  }
  const document = session.options.json ? undefined : DOCUMENTS[spec.id]
  if (document) return printDocument(String(valueAt(await read(session, call), [document])))
  if (spec.method === 'GET') {
    const result = await read(session, call)
    const arrange = session.options.json ? undefined : ARRANGED[spec.id]
    return session.show(arrange?.(result as never) ?? result, columns)
  }
  await change(session, call, subject).catch(error => {
    const wanted = POWER_AFTER[spec.id]
    if (!wanted || !hasCode(error, 'illegal_state') || error.details.power !== wanted) throw error
    say(`${subject}: already ${wanted}`)
  })
}

async function bodyOf(spec: CommandSpec, options: Values, name: string | undefined): Promise<Values> {
  const body = await readFields(
    spec.fields,
    options,
    typeof options.body === 'string' ? await readBody(options.body) : {},
  )
  for (const flag of (options.unset ?? []) as string[]) unset(spec.fields, flag, body)
  if (name !== undefined) body.name = name
  if (/^P(UT|ATCH)/.test(spec.method) && Object.keys(body).length === 0)
    throw new UsageError('Specify what to change. --help lists the options.')
  return body
}

export async function runDerived(command: Command, spec: CommandSpec, hooks: Hooks = {}): Promise<void> {
  const session = new Session(command)
  const { options } = session
  const given: (string | string[])[] = command.processedArgs.slice(0, spec.parameters.length)
  const name: string | undefined = nameFieldOf(spec) && command.processedArgs[spec.parameters.length]
  const query = await readFields(spec.query, options)
  // The client of the session adds it, also to the other requests of a command that is extended by hand.
  delete query.acceptLoss
  await requireFields(spec.query, query)
  const body = spec.sends === 'json' ? await bodyOf(spec, options, name) : undefined
  if (body && spec.method === 'POST') await requireFields(spec.fields, body)
  if (body) await hooks.refine?.(session, body)
  await hooks.preview?.(session, body ?? {})
  if (spec.destroys && !options.yes && !query.dryRun) {
    const also =
      spec.id === 'deleteVm' && query.deleteVolumes !== false ? ' and the volumes that were created for it' : ''
    await confirm(`${spec.summary}${also}: ${given.flat().join(', ') || 'continue'}?`, 'Add --yes to confirm.')
  }
  const names = [given.at(-1) ?? ''].flat()
  const targets = (await hooks.select?.(session, names, body ?? {})) ?? names
  for (const target of targets) {
    const values = [...given.slice(0, -1).flat(), target]
    const subject = [...(spec.words ?? []), ...values, name].filter(Boolean).join(' ')
    const path = spec.path.replace(/\{\w+\}/g, () => segment(values.shift() ?? ''))
    const call = { spec, path, query, body: structuredClone(body) }
    try {
      await hooks.prepare?.(session, path)
      await (hooks.perform ?? perform)(session, call, subject)
    } catch (error) {
      report(error, targets.length > 1 ? target : undefined, lossFlagOf(spec))
    }
  }
}

/** Gives a command the arguments, options and action of an operation. */
export function derive(command: Command, spec: CommandSpec, hooks?: Hooks): void {
  const { parameters, method } = spec
  const hasName = nameFieldOf(spec) !== undefined
  const takesSeveral = method !== 'GET' && !hasName && spec.returns === 'json'
  const summary = spec.summary.replace(/^Get /, 'Show ')
  command.summary(summary).description([summary, spec.description].filter(Boolean).join('\n\n'))
  for (const [at, name] of parameters.entries())
    command.argument(`<${name}${takesSeveral && at === parameters.length - 1 ? '...' : ''}>`)
  if (hasName) command.argument('[name]')
  addFields(command, spec.fields, method === 'POST')
  addFields(command, spec.query)
  command.options.find(option => hasName && option.long === '--name')?.hideHelp()
  if (spec.sends === 'json')
    command.option('--unset <option>', 'reset or remove a setting', collect).option(...BODY_OPTION)
  if (spec.sends === 'file') command.requiredOption('--file <file>', 'the file to send')
  if (spec.returns === 'file') command.option('-o, --output <file>', 'write to a file instead of standard output')
  if (spec.pageSize)
    command.option('--limit <number>', 'list at most this many; 0 for all', wholeNumber, DEFAULT_LIMITS[spec.id])
  if (method !== 'GET') {
    command.option('--no-wait', 'if this starts a task, print its id instead of waiting')
    command.addOption(new Option('-y, --yes', 'do not ask for confirmation').hideHelp(!spec.destroys))
  } else if (spec.returns === 'json') command.option(...COLUMNS_OPTION)
  command.action(() => runDerived(command, spec, hooks))
}
