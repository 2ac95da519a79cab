/**
 * The service of a host that is killed: it reports that it has started, then does what the lines on its standard input
 * request. Arguments: the directory with its state, and how it starts.
 */
import { writeSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { createInterface } from 'node:readline'
import { openHost, type Report } from './host.ts'
import { type Moment, mortalProcess } from './mortal.ts'
import { type Operation, operationsOn } from './operations.ts'

export interface Start {
  /** When it dies while it starts. */
  moment?: Moment
  /** Without it, commits fail until every recovery has been tried. */
  hasQuorum?: boolean
}
export type ServiceRequest = 'report' | { operation: Operation; moment?: Moment | undefined }
/** `steps` are those that the start or the operation took. */
export interface ServiceResponse {
  steps?: number
  refusedCommits?: number
  report?: Report
  error?: string
}

const [directory = '', how = '{}'] = process.argv.slice(2)
const mortal = mortalProcess()
/** Other lines are the log. */
const respond = (response: ServiceResponse) => writeSync(1, `@${JSON.stringify(response)}\n`)

async function main(): Promise<void> {
  const { moment, hasQuorum = true }: Start = JSON.parse(how)
  mortal.begin(moment)
  const host = await openHost(directory, mortal, hasQuorum)
  const perform = operationsOn(host)
  const handle = async (request: ServiceRequest): Promise<ServiceResponse> => {
    if (request === 'report') return { report: await host.report() }
    mortal.begin(request.moment)
    await perform(request.operation)
    return { steps: mortal.begin() }
  }
  // Node would write it on exit, which a killed process never reaches.
  flushCompileCache()
  respond({ steps: mortal.begin(), refusedCommits: host.refusedCommits })
  for await (const line of createInterface(process.stdin))
    respond(await handle(JSON.parse(line)).catch(error => ({ error: String(error?.stack) })))
  // Nobody is left who would end it.
  process.exit(1)
}

main().catch(error => respond({ error: String(error?.stack) }))
