import { basename } from 'node:path'
import type { Command } from 'commander'
import type { Upload } from '../../mgmt/api-types.ts'
import { runInspection } from '../../mgmt/src/storage/content/inspection.ts'
import { inspectUpload } from '../../mgmt/src/storage/content/layout.rules.ts'
import type { Client } from '../client/client.ts'
import { failure } from '../client/errors.ts'
import { sendFile, sha256Of } from '../client/upload.ts'
import { nameFromFile } from '../commands/text.ts'
import { sizeOf } from './files.ts'
import { formatBytes } from './format.ts'
import { Session } from './session.ts'
import { say, transfer } from './terminal.ts'
import { joined } from './vm/files.ts'

interface Options {
  name?: string
  project?: string
  pool?: string
  description?: string
  resume?: true
}

/** The upload to continue, if there is one of this name and size. */
export async function unfinishedUpload(
  client: Client,
  { name, sizeBytes }: Pick<Upload, 'name' | 'sizeBytes'>,
  mayResume: boolean,
): Promise<Upload | undefined> {
  const unfinished = (await client.list<Upload>('/uploads')).find(
    each => each.name === name && each.sizeBytes === sizeBytes && !each.download,
  )
  if (!unfinished) return undefined
  // Name and size do not prove that it is the same file.
  if (!mayResume)
    throw failure(
      'name_taken',
      `An upload of ${name} is unfinished. Add --resume, or run "lqx upload cancel ${unfinished.id}".`,
    )
  say(`Resuming at ${formatBytes(unfinished.offset)}.`)
  return unfinished
}

async function uploadFor({ client }: Session, file: string, options: Options): Promise<Upload> {
  const { name = nameFromFile(basename(file)), project: projectId, pool: poolId, description } = options
  const sizeBytes = await sizeOf(file)
  // The host sees only the name of the image, and that of the file may be all that reveals a part of a split disk.
  const { read } = joined([{ name, path: file, size: sizeBytes }])
  const content = await runInspection(inspectUpload(basename(file), sizeBytes), read)
  if ('refusal' in content) throw failure('verification_failed', content.refusal)
  const unfinished = await unfinishedUpload(client, { name, sizeBytes }, options.resume === true)
  if (unfinished) return unfinished
  const sha256 = await sha256Of(file, { onBytes: transfer('Calculating the checksum', sizeBytes) })
  const kind = /\.iso$/i.test(file) ? 'iso' : 'disk'
  return client.change('POST', '/uploads', { body: { name, kind, sizeBytes, sha256, projectId, poolId, description } })
}

export function uploadCommand(command: Command): void {
  command
    .argument('<file>')
    .option('--name <text>', 'by default, the name of the file without its extension')
    .option('--pool <name>', 'by default, the local storage of the host')
    .option('--project <name>', 'the project that owns the image')
    .option('--description <text>', 'a note on the image')
    .option('--resume', 'continue an interrupted upload of the same file')
    .action(async (file: string, options: Options) => {
      const session = new Session(command)
      const upload = await uploadFor(session, file, options)
      await sendFile(session.client, upload, file, { onBytes: transfer('Uploading', upload.sizeBytes, upload.offset) })
      const accepted = await session.client.request<{ taskId: string }>(
        'POST',
        `/uploads/${upload.id}/actions/complete`,
      )
      await session.finish(accepted.body)
    })
}
