import { ApiError } from '../core/api/errors.ts'
import type { Service } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import type { TaskContext } from '../core/tasks/task-engine.ts'
import { CANCELLED } from '../core/tasks/task-engine.ts'
import { requireHost } from '../host/overview/host.rules.ts'
import { networkKind } from '../network/network.kind.ts'
import { checkGuests, GUEST_CHECKS } from './guest-checks.ts'
import { checkMachine } from './machine.rules.ts'
import { reportOf } from './report.rules.ts'
import type { SelfTestPort } from './self-test.port.ts'
import type { SelfTestCheck, SelfTestResult, SelfTestRun } from './self-test.schema.ts'
import { deleteTestVm, type Run, type SelfTestContext } from './test-vm.ts'
import { reasonOf, STATUS_LABELS, tallyOf, worstOf } from './verdict.rules.ts'

const lineOf = ({ status, title, message, remedy }: SelfTestCheck) =>
  `${STATUS_LABELS[status]}: ${title}. ${message} ${remedy ?? ''}`.trimEnd()

/** Runs all checks, and saves the result after each, so that a test which crashes the host shows how far it got. */
async function runChecks(run: Run & { task: TaskContext }, options: SelfTestRun): Promise<SelfTestCheck[]> {
  const { core, ports, driver, files, host, task } = run
  const startedAt = new Date().toISOString()
  const [inventory, facts] = await Promise.all([ports.hardware.get(host.id), driver.readMachine()])
  const { virtualisation, live, version } = host.state
  const checks = checkMachine({ ...inventory, ...facts, virtualisation, live })
  const total = checks.length + Object.keys(GUEST_CHECKS).length
  const hostNames = ports.peers.hostIds().map(id => ports.peers.hostName(id))
  const save = async () => {
    const result: SelfTestResult = {
      startedAt,
      version,
      status: checks.length < total ? 'incomplete' : worstOf(checks),
      checks,
    }
    await files.outcome(host.id).write({ result, report: reportOf(result, { host, inventory, facts, hostNames }) })
    task.progress(checks.length, total)
    core.events.resource('hosts', host.id, 'updated')
  }
  for (const check of checks) task.log(lineOf(check))
  await save()
  for await (const check of checkGuests(run, options)) {
    task.log(lineOf(check))
    checks.push(check)
    await save()
  }
  return checks
}

export function createSelfTestService(context: SelfTestContext): SelfTestPort & Service {
  const { core, ports, driver, files } = context
  const workers = core.workers.group()
  /** The task of each host's self-test. */
  const running = new Map<string, string>()
  /** The hosts whose test VM is in use. */
  const testing = new Set<string>()

  const cleanup = workers.addKeyed('self-test-cleanup', {
    title: 'Deleting the VM of a self-test',
    mayHang: true,
    async run(hostId, { signal }) {
      if (testing.has(hostId)) return
      await driver.discardGuest()
      await deleteTestVm(context, hostId, signal)
    },
  })

  const networkFor = async ({ networkId }: SelfTestRun): Promise<string> => {
    if (networkId !== undefined) return await ports.networks.attachment(networkId).then(() => networkId)
    const networks = await readKind(core.store, networkKind).list()
    const uplink = networks.find(({ config }) => config.builtIn && config.network.type === 'bridged')
    if (uplink !== undefined) return uplink.id
    throw new ApiError('invalid_request', 'Choose a network for the test VMs.', { details: { field: 'networkId' } })
  }

  const outcomeOf = (hostId: string) => {
    requireHost(ports.hosts, hostId)
    return files.outcome(hostId).read()
  }

  return {
    async start() {
      for (const hostId of ports.hosts.hostIds()) cleanup.wake(hostId)
    },
    close: workers.close,

    get: async hostId => ({ taskId: running.get(hostId) ?? null, result: (await outcomeOf(hostId))?.result ?? null }),

    async report(hostId) {
      const outcome = await outcomeOf(hostId)
      if (outcome === undefined)
        throw new ApiError('not_found', 'This host has no report yet. Run the self-test first.')
      return outcome.report
    },

    async run(hostId, options, { name: requestor }) {
      const { host } = ports.hosts.get(hostId)
      const networkId = await networkFor(options)
      const targets = [{ kind: 'hosts' as const, id: hostId, name: host.name }]
      const spec = {
        kind: 'host.self-test',
        title: `Run self-test on ${host.name}`,
        targets,
        requestor,
        cancellable: true,
      }
      return await core.tasks.start(spec, async task => {
        running.set(hostId, task.taskId)
        try {
          await files.outcome(hostId).delete()
          await cleanup.run(hostId)
          testing.add(hostId)
          const checks = await runChecks({ ...context, host, networkId, task }, options)
          task.log(`Checks: ${tallyOf(checks)}`)
          const failures = checks.flatMap(({ status, title }) => (status === 'failed' ? title : []))
          if (failures.length > 0) throw new ApiError('illegal_state', `These checks failed: ${failures.join(', ')}.`)
        } finally {
          testing.delete(hostId)
          // When the service stops, the next one cleans up.
          if (!task.signal.aborted || task.signal.reason === CANCELLED)
            await cleanup.run(hostId).catch(error => task.log(`The test VM will be deleted later: ${reasonOf(error)}`))
          running.delete(hostId)
          core.events.resource('hosts', hostId, 'updated')
        }
      })
    },
  }
}
