/**
 * The service of a host that is killed: it reports that it has started, then does what the lines on its standard input
 * request. Arguments: the directory with its state, and when to die while it starts.
 */
import { writeSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { createInterface } from 'node:readline'
import { openHost, type Report } from './host.ts'
import { type Moment, mortalProcess } from './mortal.ts'
import { type Operation, operationsOn } from './operations.ts'

export type ServiceRequest = 'report' | { operation: Operation; moment?: Moment | undefined }
/** `steps` are those that the start or the operation took. */
export interface ServiceResponse {
  steps?: number
  report?: Report
  error?: string
}

const [directory = '', moment = 'null'] = process.argv.slice(2)
const mortal = mortalProcess()
/** Other lines are the log. */
const respond = (response: ServiceResponse) => writeSync(1, `@${JSON.stringify(response)}\n`)

async function main(): Promise<void> {
  mortal.begin(JSON.parse(moment) ?? undefined)
  const host = await openHost(directory, mortal)
  const perform = operationsOn(host)
  const handle = async (request: ServiceRequest): Promise<ServiceResponse> => {
    if (request === 'report') return { report: await host.report() }
    mortal.begin(request.moment)
    await perform(request.operation)
    return { steps: mortal.begin() }
  }
  // Node would write it on exit, which a killed process never reaches.
  flushCompileCache()
  respond({ steps: mortal.begin() })
  for await (const line of createInterface(process.stdin))
    respond(await handle(JSON.parse(line)).catch(error => ({ error: String(error?.stack) })))
  // Nobody is left who would end it.
  process.exit(1)
}

main().catch(error => respond({ error: String(error?.stack) }))
