import { ApiClient } from '../lib/api.ts'
import { PASSWORD, StageContext } from '../system/context.ts'
import { resumeHost } from '../system/saved-host.ts'
import { setup as buildGuests } from '../system/setup.ts'

/** Measures on an appliance that is set up, logged in as its administrator, and turns it off afterwards. */
export async function onHost<T>(name: string, measure: (context: StageContext) => Promise<T>): Promise<T> {
  buildGuests()
  const context = new StageContext()
  const machine = await resumeHost(`bench-${name}`)
  context.machine = machine
  try {
    context.api = await ApiClient.connect(machine.url, machine.fingerprint)
    await context.api.login(PASSWORD)
    return await measure(context)
  } finally {
    await machine.off()
  }
}
