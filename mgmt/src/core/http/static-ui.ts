import { existsSync } from 'node:fs'
import { join } from 'node:path'
import fastifyStatic from '@fastify/static'
import type { FastifyInstance } from 'fastify'
import { ApiError } from '../api/errors.ts'

/** Files with a content hash in their name never change. */
const HASHED = /^assets\/.+-[A-Za-z0-9_-]{8,}\.[a-z0-9]+$/
const YEAR_SECONDS = 31_536_000
/** Longer than any file name and any URL of the application. */
const MAX_NAME = 255

/** Serves the user interface: its files, and the same page for every URL of the application. */
export async function serveUi(app: FastifyInstance, directory: string): Promise<void> {
  await app.register(fastifyStatic, {
    root: directory,
    serve: false,
    preCompressed: true,
    index: false,
    cacheControl: false,
  })
  const isFile = (name: string) => name !== '' && !name.endsWith('/') && existsSync(join(directory, name))

  app.get('/*', { config: { permission: 'public' }, schema: { hide: true } }, (request, reply) => {
    const path = request.url.split('?', 1)[0] ?? '/'
    // Unknown API paths and files get a 404 instead of the application's page.
    if (path.startsWith('/api/')) throw new ApiError('not_found', 'Not found. Check the URL.')
    const name = path.slice(1)
    // Before the pattern, whose running time grows with the square of the length.
    if (name.length > MAX_NAME) throw new ApiError('not_found', 'Not found. Check the URL.')
    if (HASHED.test(name)) {
      return reply.header('cache-control', `public, max-age=${YEAR_SECONDS}, immutable`).sendFile(name)
    }
    // The name of a site can look like that of a file.
    if (!name.startsWith('at/') && /^[A-Za-z0-9_./-]+\.[a-z0-9]+$/.test(name) && !name.includes('..')) {
      return reply.header('cache-control', 'no-cache').sendFile(isFile(name) ? name : 'missing')
    }
    return reply.header('cache-control', 'no-cache').sendFile('index.html')
  })
}
