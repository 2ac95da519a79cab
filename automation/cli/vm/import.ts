import type { Command } from 'commander'
import type { ImportPreview, Pool, Upload } from '../../../mgmt/api-types.ts'
import { Bytes } from '../../../mgmt/src/storage/content/bytes.rules.ts'
import { compressionOf } from '../../../mgmt/src/storage/content/content.rules.ts'
import {
  asRequest,
  COMPRESSED_HEAD_BYTES,
  inspectExportedVm,
} from '../../../mgmt/src/storage/content/exported-vm.rules.ts'
import { runInspection } from '../../../mgmt/src/storage/content/inspection.ts'
import { filesToSend } from '../../../mgmt/src/storage/content/selection.rules.ts'
import { failure } from '../../client/errors.ts'
import { sendContent } from '../../client/upload.ts'
import type { CommandSpec } from '../../commands/derive.ts'
import { UsageError, type Values } from '../../commands/values.ts'
import { specsNamed } from '../built-in.ts'
import { derive } from '../derived.ts'
import { unfinishedUpload } from '../image-upload.ts'
import { type Session, segment } from '../session.ts'
import { say, transfer } from '../terminal.ts'
import { type Content, joined, packed, vmAt } from './files.ts'

const FILES = ['[files...]', 'an OVA, a Proxmox backup, or the folder or the files of an OVF or a VMware VM'] as const

/** What the host needs for a preview. Only it can decompress an archive. */
async function describe({ size, read }: Content): Promise<Values> {
  if (compressionOf(new Bytes(await read(0, 8))) !== undefined)
    return { head: (await read(0, COMPRESSED_HEAD_BYTES)).toString('base64') }
  const found = await runInspection(inspectExportedVm(size), read)
  if ('refusal' in found) throw failure('verification_failed', found.refusal)
  return asRequest(found)
}

/** The description of the VM in `paths`, and the archive with the files that a preview asks for. */
async function sourceAt(paths: readonly string[], body: Values) {
  if (body.uploadId !== undefined || body.url !== undefined)
    throw new UsageError('Specify files, --upload or --url, but only one of them.')
  const found = await vmAt(paths)
  const all = 'archive' in found ? joined([found.archive]) : packed([found.descriptor, ...found.others])
  return {
    description: await describe(all),
    archive: (needed: readonly string[]) =>
      'archive' in found ? all : packed([found.descriptor, ...filesToSend(found.others, needed)]),
  }
}

async function preview({ client }: Session, body: Values, description: Values): Promise<ImportPreview> {
  const [spec] = specsNamed(name => name === 'vm preview-import')
  const choices = Object.entries(body).filter(([key]) => spec?.fields.some(({ path }) => path[0] === key))
  const request = { body: { ...Object.fromEntries(choices), ...description } }
  return (await client.request<ImportPreview>('POST', '/vms/actions/preview-import', request)).body
}

/** Prints the report, and uploads the files unless it has a problem. */
async function upload(session: Session, paths: readonly string[], body: Values): Promise<void> {
  const { client, options } = session
  const source = await sourceAt(paths, body)
  const { name, neededFiles, report } = await preview(session, body, source.description)
  if (report.problems.length > 0) throw failure('verification_failed', report.problems.join(' '))
  for (const line of [...report.changed, ...report.actions]) say(line)
  const { size, read } = source.archive(neededFiles)
  const wanted = { name: `${name.slice(0, 59)}.ova`, sizeBytes: size }
  const target =
    (await unfinishedUpload(client, wanted, options.resume === true)) ??
    (await client.change<Upload>('POST', '/uploads', {
      body: { ...wanted, kind: 'disk', projectId: body.projectId, poolId: await poolForUpload(session, body) },
    }))
  await sendContent(client, target, read, { onBytes: transfer('Uploading', size, target.offset) })
  body.uploadId = target.id
}

/** The pool of the disks, if it stores files too. */
async function poolForUpload({ client }: Session, { poolId }: Values): Promise<unknown> {
  if (typeof poolId !== 'string') return undefined
  const { state } = await client.get<Pool>(`/pools/${segment(poolId)}`)
  return state.content.includes('images') ? poolId : undefined
}

/** The derived command, which also takes files of this computer. */
export function importVmCommand(command: Command, spec: CommandSpec): void {
  command.argument(...FILES).option('--resume', 'continue an interrupted upload of the same files')
  derive(command, spec, {
    async refine(session, body) {
      if (command.args.length > 0) await upload(session, command.args, body)
    },
  })
}

export function previewImportCommand(command: Command, spec: CommandSpec): void {
  command.argument(...FILES)
  derive(command, spec, {
    async refine(_, body) {
      if (command.args.length > 0) Object.assign(body, (await sourceAt(command.args, body)).description)
    },
  })
}
