import type { Command } from 'commander'
import { read } from '../client/http.ts'
import { matchRequest } from '../commands/derive.ts'
import { UsageError } from '../commands/values.ts'
import { allSpecs } from './built-in.ts'
import { download } from './files.ts'
import { BODY_OPTION, collect, LOSS_OPTION, readBody } from './options.ts'
import { Session } from './session.ts'
import { print } from './terminal.ts'

interface Options {
  method?: string
  body?: string
  header?: string[]
  paginate?: true
  output?: string
}

function headerOf(line: string): [string, string] {
  const [, name, value = ''] = /^([\w-]+):\s*(.*)$/.exec(line) ?? []
  if (!name) throw new UsageError('Specify a header as "Name: value".')
  return [name.toLowerCase(), value]
}

const printJson = (value: unknown) => print(JSON.stringify(value, undefined, 2) ?? '')

export function apiCommand(command: Command): void {
  command
    .argument('<path>', 'such as /vms?power=running')
    .option('-X, --method <method>', 'GET by default, POST with a body')
    .option(...BODY_OPTION)
    .option('-H, --header <line>', 'such as "If-Match: ETAG" (repeatable)', collect)
    .option(...LOSS_OPTION)
    .option('--paginate', 'print the items of all pages')
    .option('-o, --output <file>', 'write to a file instead of standard output')
    .action(async (path: string, options: Options) => {
      const { client } = new Session(command)
      const method = options.method?.toUpperCase() ?? (options.body ? 'POST' : 'GET')
      const headers = Object.fromEntries(options.header?.map(headerOf) ?? [])
      if (options.paginate && method !== 'GET') throw new UsageError('--paginate only applies to GET.')
      if (options.paginate) return printJson(await client.list(path, { headers }))
      const { once = method === 'POST', needsEtag = false } = matchRequest(allSpecs(), method, path)?.spec ?? {}
      const body = options.body === undefined ? undefined : await readBody(options.body)
      const response = await client.stream(method, path, { body, headers, once, ...(needsEtag && { etag: '*' }) })
      if (options.output || !/^application\/json\b/.test(response.headers['content-type'] ?? ''))
        return download(response, options.output)
      printJson((await read(response)).body)
    })
}
