import { Argument, type Command, InvalidArgumentError } from 'commander'
import type { Alert, BackupCoverage, Host, Pool, Vm } from '../../../mgmt/api-types.ts'
import { Client } from '../../client/client.ts'
import { hasCode } from '../../client/errors.ts'
import { wholeNumber } from '../options.ts'
import { segment, settingsFor } from '../session.ts'
import { print } from '../terminal.ts'
import { checkmkOutput, type Problem, pluginOutput, type Report, STATUSES, statusOf } from './report.ts'
import { checkAlerts, checkBackups, checkHosts, checkPools, checkVms } from './rules.ts'

interface Options {
  context?: string
  site?: string
  json?: true
  checkmk?: true
  ignoreAcknowledged?: true
  warning?: number
  critical?: number
  timeout: number
}

const SUBJECTS = ['alerts', 'hosts', 'pools', 'backups', 'vms'] as const
type Subject = (typeof SUBJECTS)[number]

async function examine(subject: Subject, names: string[], options: Options): Promise<Report> {
  if (subject !== 'pools' && (options.warning ?? options.critical) !== undefined)
    throw new Error('--warning and --critical only apply to pools.')
  const client = new Client(settingsFor(options.context, options.site), { retryMs: 0 })
  const areNamed = names.length > 0
  const read = <T>(path: string) =>
    areNamed ? Promise.all(names.map(name => client.get<T>(`${path}/${segment(name)}`))) : client.list<T>(path)
  switch (subject) {
    case 'alerts': {
      if (areNamed) throw new Error('The check of alerts takes no names.')
      const alerts = await client.list<Alert>('/alerts', { query: { present: true } })
      return checkAlerts(alerts.filter(({ acknowledged }) => !(acknowledged && options.ignoreAcknowledged)))
    }
    case 'hosts':
      return checkHosts(await read<Host>('/hosts'), await client.get('/cluster'))
    case 'pools':
      return checkPools(await read<Pool>('/pools'), options)
    case 'backups': {
      const ids = areNamed ? (await read<Vm>('/vms')).map(({ id }) => id) : undefined
      const all = await client.list<BackupCoverage>('/backups/coverage')
      const vms = all.filter(({ id, status }) => ids?.includes(id) ?? status !== 'absent')
      return checkBackups(vms, areNamed)
    }
    case 'vms':
      return checkVms(await read<Vm>('/vms'), areNamed)
  }
}

const failed = (status: Problem['status'], text: string): Report => ({
  summary: '',
  problems: [{ status, text }],
  metrics: [],
})

/** A host that does not respond is an outage. Any other error means that the check is set up wrongly. */
const reportOf = (error: Error) =>
  failed(hasCode(error, 'unreachable', 'connection_lost', 'unavailable') ? 'CRITICAL' : 'UNKNOWN', error.message)

function percentage(text: string): number {
  const value = Number.parseFloat(text)
  if (!/^\d+(\.\d+)?%?$/.test(text) || value > 100) throw new InvalidArgumentError('Specify a percentage, such as 80.')
  return value
}

export function checkCommand(command: Command): void {
  command
    .addArgument(new Argument('[subject]', 'what to check').choices(SUBJECTS).default('alerts'))
    .argument('[names...]', 'only these hosts, pools or VMs')
    .option('-w, --warning <percent>', 'warn when a pool is this full', percentage)
    .option('-c, --critical <percent>', 'report a pool as critical when it is this full', percentage)
    .option('--ignore-acknowledged', 'leave out alerts that a user has acknowledged')
    .option('-t, --timeout <seconds>', 'how long to wait for the hosts', wholeNumber, 30)
    .option('--checkmk', "print the line of a local check for Checkmk's agent")
    // Monitoring systems read standard output, and would take the usual exit code 2 for CRITICAL.
    .configureOutput({ outputError: text => print(pluginOutput(failed('UNKNOWN', text.trim()))) })
    .exitOverride(error => {
      if (error.exitCode !== 0) process.exitCode = STATUSES.indexOf('UNKNOWN')
      throw error
    })
    .action(async (subject: Subject, names: string[]) => {
      const options = command.optsWithGlobals<Options>()
      const late = failed('CRITICAL', `No response within ${options.timeout} s.`)
      const deadline = new Promise<Report>(resolve => setTimeout(resolve, 1000 * options.timeout, late))
      const report = await Promise.race([examine(subject, names, options).catch(reportOf), deadline])
      const status = statusOf(report)
      const service = ['LimiQuantix', options.context, subject, ...names].filter(Boolean).join(' ')
      if (options.json) print(JSON.stringify({ status, ...report }, undefined, 2))
      else print(options.checkmk ? checkmkOutput(service, report) : pluginOutput(report))
      // A request that is still open must not delay the result.
      process.stdout.write('', () => process.exit(options.checkmk ? 0 : STATUSES.indexOf(status)))
    })
}
