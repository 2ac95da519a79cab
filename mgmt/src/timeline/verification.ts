import { ApiError } from '../core/api/errors.ts'
import type { MemberPort } from '../core/api/peers.ts'
import type { Core, Requestor } from '../core/api/ports.ts'
import type { TaskContext } from '../core/tasks/task-engine.ts'
import { askHost } from './ask-host.ts'
import type { BacklogStore } from './backlog.store.ts'
import { ChainReport, ChainVerdict } from './chain.schema.ts'
import type { ChainStore } from './chain.store.ts'
import { checkChain } from './chain-check.ts'
import type { Retention } from './retention.ts'

const TIMEOUT_MS = 300_000

const counted = (records: number) => `${records.toLocaleString('en')} ${records === 1 ? 'record' : 'records'}`
const sum = (chains: ChainReport['chains']) => chains.reduce((total, { records }) => total + records, 0)

interface Parts {
  chains: ChainStore
  backlog: BacklogStore
  retention: Retention
  peers: MemberPort
  hostName(hostId: string): string
}

/** Checks the chains of all hosts, and compares them with their copies. */
export function createVerification(core: Pick<Core, 'hostId' | 'tasks'>, parts: Parts) {
  const { chains, backlog, retention, peers, hostName } = parts
  let reported = ''

  /** The chains and copies on this host. */
  const check = async (): Promise<ChainReport> => {
    // Otherwise a copy that has expired would contradict its host, which has removed it already.
    await retention.prune()
    return await retention.suspended(async () => {
      const checked = []
      for (const chain of chains.all())
        checked.push(await checkChain(chains, chain, chain.hostId === core.hostId ? backlog.record : undefined))
      return { chains: checked }
    })
  }

  const run = async (task: TaskContext) => {
    const signal = AbortSignal.any([task.signal, AbortSignal.timeout(TIMEOUT_MS)])
    const hostIds = peers.hostIds()
    const problems: string[] = []
    const reports = new Map<string, ChainReport>()
    let done = 0
    const checkHost = async (hostId: string) => {
      const report =
        hostId === core.hostId
          ? await check()
          : await askHost(peers, hostId, { path: 'report', schema: ChainReport, signal })
      if (typeof report === 'string')
        task.log(`${hostName(hostId)} is not responding: only copies of its records are checked`)
      else reports.set(hostId, report)
      done += 1
      task.progress(done, hostIds.length)
    }
    const compare = async (keeper: string, { id, hostId, head }: ChainReport['chains'][number]) => {
      const response =
        hostId === core.hostId
          ? { verdict: chains.compare(id, head) }
          : await askHost(peers, hostId, { path: 'verdict', query: { id, ...head }, schema: ChainVerdict, signal })
      const [owner, other] = [hostName(hostId), hostName(keeper)]
      if (typeof response === 'string') task.log(`${owner} is not responding: its copy on ${other} was not compared`)
      else if (response.verdict === 'different')
        problems.push(`The records of ${owner} differ from their copy on ${other}.`)
      else if (response.verdict === 'missing') problems.push(`${owner} lacks records of which ${other} has a copy.`)
    }

    await Promise.all(hostIds.map(checkHost))
    for (const [keeper, report] of reports) {
      const { own = [], copies = [] } = Object.groupBy(report.chains, each =>
        each.hostId === keeper ? 'own' : 'copies',
      )
      task.log(`${hostName(keeper)}: checked ${counted(sum(own))} of its own, and copies of ${counted(sum(copies))}`)
      for (const { hostId, problems: found } of report.chains) {
        const place = hostId === keeper ? hostName(keeper) : `The copy of ${hostName(hostId)} on ${hostName(keeper)}`
        problems.push(...found.map(problem => `${place}: ${problem}`))
      }
      for (const copy of copies) if (copy.records > 0 && reports.has(copy.hostId)) await compare(keeper, copy)
    }
    task.signal.throwIfAborted()

    const [first, ...more] = new Set(problems)
    if (first === undefined) return task.log('No record that was checked has been changed or removed')
    for (const problem of [first, ...more]) task.log(problem)
    const rest = more.length === 0 ? '' : ` The log of the task lists ${more.length} more.`
    throw new ApiError('illegal_state', `The audit log was altered. ${first}${rest}`)
  }

  const verify = async ({ name }: Requestor) => {
    const spec = { kind: 'audit.verify', title: 'Verify the audit log', targets: [], cancellable: true }
    return await core.tasks.start({ ...spec, requestor: name }, run)
  }

  return {
    check,
    verify,
    /** Checks this host. Only a new finding starts a task, whose failure raises the alert. */
    async watch(): Promise<void> {
      const found = (await check()).chains.flatMap(({ problems }) => problems).join('\n')
      if (found !== '' && found !== reported) await verify({ name: 'system' })
      reported = found
    },
  }
}
export type Verification = ReturnType<typeof createVerification>
