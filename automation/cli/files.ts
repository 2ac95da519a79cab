import { createReadStream, createWriteStream } from 'node:fs'
import { lstat, rename, rm, stat } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { RequestOptions } from '../client/client.ts'
import { connectionLost } from '../client/http.ts'
import { UsageError } from '../commands/values.ts'
import { say, transfer } from './terminal.ts'

export async function sizeOf(file: string): Promise<number> {
  const found = await stat(file).catch(() => undefined)
  if (!found?.isFile()) throw new UsageError(`${file} is not a file.`)
  return found.size
}

async function* counted(source: Readable, onBytes: (done: number) => void): AsyncGenerator<Buffer> {
  let done = 0
  for await (const chunk of source) {
    done += chunk.length
    onBytes(done)
    yield chunk
  }
}

export async function fileBody(file: string): Promise<RequestOptions> {
  const size = await sizeOf(file)
  const body = Readable.from(counted(createReadStream(file), transfer('Uploading', size)))
  // The host verifies a bundle before it responds.
  return { body, headers: { 'content-length': String(size) }, silenceMs: 600_000 }
}

/** A file only gets its name once it is complete. */
export async function download(response: IncomingMessage, output = '-'): Promise<void> {
  if (output === '-') {
    if (process.stdout.isTTY && !/text|json|yaml/.test(response.headers['content-type'] ?? 'text')) {
      response.destroy()
      throw new UsageError('The response is a file. Specify --output, or redirect it.')
    }
    return pipeline(response, process.stdout, { end: false })
  }
  const chunks = counted(response, transfer('Downloading', Number(response.headers['content-length'] ?? 0)))
  // A device, pipe or link is written to, not replaced.
  if ((await lstat(output).catch(() => undefined))?.isFile() === false)
    return pipeline(chunks, createWriteStream(output))
  const draft = `${output}.part`
  try {
    await pipeline(chunks, createWriteStream(draft))
    await rename(draft, output)
  } catch (error) {
    response.destroy()
    await rm(draft, { force: true })
    throw (error as NodeJS.ErrnoException).code === 'ECONNRESET' ? connectionLost(error) : error
  }
  say(`Saved ${output}`)
}
