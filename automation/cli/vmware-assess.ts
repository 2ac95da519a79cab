import { openAsBlob } from 'node:fs'
import { readdir, stat, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { type Command, InvalidArgumentError, Option } from 'commander'
import type {
  AssessedVm,
  VmwareAssessment,
  VmwareCapacity,
} from '../../mgmt/src/vmware/assessment/assessment.schema.ts'
import { ASSUMPTIONS, type Assumptions } from '../../mgmt/src/vmware/assessment/assumptions.rules.ts'
import { assessmentCsv } from '../../mgmt/src/vmware/assessment/csv.rules.ts'
import { counted } from '../../mgmt/src/vmware/assessment/figures.rules.ts'
import { summarise } from '../../mgmt/src/vmware/assessment/summary.rules.ts'
import { formatDuration } from '../commands/text.ts'
import { UsageError } from '../commands/values.ts'
import { assessExport, type ExportFile, isSpreadsheet } from '../rvtools/read.ts'
import { formatBytes, printable } from './format.ts'
import { wholeNumber } from './options.ts'
import { Session, segment } from './session.ts'
import { print } from './terminal.ts'

type Result = { summary: VmwareAssessment; vms: readonly AssessedVm[] }

/** The response waits for the whole inventory. */
const INVENTORY_MS = 15 * 60_000

const FLAGS: readonly [keyof Assumptions, string][] = [
  ['hosts', '--hosts <number>'],
  ['hostThreads', '--host-threads <number>'],
  ['hostMemoryGiB', '--host-memory <GiB>'],
  ['storageGiB', '--storage <GiB>'],
  ['mibPerSecond', '--speed <MiB/s>'],
]

function optionFor(name: keyof Assumptions, flags: string): Option {
  const { min, max, description } = ASSUMPTIONS[name]
  return new Option(flags, description).argParser(text => {
    const [, size = text, unit] = (name.endsWith('GiB') && /^(\d+) ?([GT])i?B?$/i.exec(text)) || []
    const value = wholeNumber(size) * (unit?.toUpperCase() === 'T' ? 1024 : 1)
    if (value < min || value > max) throw new InvalidArgumentError(`Specify a number from ${min} to ${max}.`)
    return value
  })
}

async function filesAt(path: string): Promise<ExportFile[]> {
  const found = await stat(path).catch(() => undefined)
  if (found === undefined) throw new UsageError(`There is no file "${path}".`)
  const paths = found.isDirectory() ? (await readdir(path)).filter(isSpreadsheet).map(name => join(path, name)) : [path]
  return await Promise.all(paths.map(async each => new File([await openAsBlob(each)], basename(each))))
}

async function ofExport(session: Session, paths: string[], assumptions: Assumptions): Promise<Result> {
  const estate = await assessExport((await Promise.all(paths.map(filesAt))).flat())
  const isPlanned = assumptions.hosts !== undefined && assumptions.storageGiB !== undefined
  const capacity = isPlanned ? { hosts: [], pools: [] } : await session.client.get<VmwareCapacity>('/vmware-capacity')
  return { summary: summarise(estate, capacity, assumptions), vms: estate.vms }
}

async function ofSource({ client }: Session, source: string, assumptions: Assumptions): Promise<Result> {
  const path = `/vmware-sources/${segment(source)}`
  const summary = await client.get<VmwareAssessment>(`${path}/assessment`, {
    query: { ...assumptions, refresh: true },
    silenceMs: INVENTORY_MS,
  })
  return { summary, vms: await client.list<AssessedVm>(`${path}/vms`) }
}

function linesOf({ summary: { verdict, hardware, fit, copy, issues, notChecked }, vms }: Result): string[] {
  const section = (title: string, lines: string[]) =>
    lines.length > 0 ? ['', title, ...lines.map(line => `  ${line}`)] : []
  const capacity = fit.map(({ title, status, unit, needed, available, message }) => {
    const format = unit === 'bytes' ? formatBytes : String
    return `${title} (${status}): ${format(needed)} of ${format(available)}. ${message}`
  })
  const time = `${formatDuration(copy.seconds)} for ${formatBytes(copy.bytes)} at an assumed ${copy.mibPerSecond} MiB/s`
  const blockers = vms.flatMap(vm => vm.findings.flatMap(each => (each.isBlocker ? `${vm.name}: ${each.message}` : [])))
  const warnings = issues.flatMap(issue => (issue.isBlocker ? [] : `${issue.title}: ${counted(issue.vms, 'VM')}`))
  return [
    verdict,
    ...section('Capacity', [hardware, ...capacity]),
    ...section('Copy time', [time]),
    ...section('Blocked', blockers),
    ...section('To review', warnings),
    ...section('Not checked', notChecked),
  ]
}

export function assessCommand(command: Command): void {
  const options = FLAGS.map(([name, flags]) => [name, optionFor(name, flags)] as const)
  const summary = 'Assess a source or an RVTools export: blockers, capacity and copy time'
  command
    .summary(summary)
    .description(`${summary}\n\nAn export is read on this computer. With planned hosts and storage, it needs no login.`)
    .argument('[source]')
    .option('--rvtools <files...>', 'instead of a source: workbooks, CSV files, or their folder or ZIP archive')
    .option('--csv <file>', 'also write a row for each VM, with all that changes')
  for (const [, option] of options) command.addOption(option)
  command.action(async (source: string | undefined, { rvtools = [], csv }: { rvtools?: string[]; csv?: string }) => {
    const isFile = source !== undefined && /\.(xls.?|csv|zip)$|[\\/]/i.test(source)
    if (!isFile && (source === undefined) === (rvtools.length === 0))
      throw new UsageError('Specify either a source or --rvtools.')
    const session = new Session(command)
    const assumptions = Object.fromEntries(
      options.map(([name, option]) => [name, command.getOptionValue(option.attributeName())]),
    )
    const result =
      source === undefined || isFile
        ? await ofExport(session, isFile ? [source, ...rvtools] : rvtools, assumptions)
        : await ofSource(session, source, assumptions)
    if (csv !== undefined) await writeFile(csv, assessmentCsv(result.vms, result.summary.copy.mibPerSecond))
    if (session.options.json) session.show(result)
    else print(linesOf(result).map(printable).join('\n'))
  })
}
