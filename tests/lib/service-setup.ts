import { currentService } from './service-bundle.ts'

/** A global setup: bundles the service once for all workers. */
export async function setup(): Promise<void> {
  process.env.SERVICE_BUNDLE = await currentService()
}
