import type { Resource } from '../resources/model.ts'
import { servePlugin } from './plugin/server.ts'
import { providerHandlers } from './provider.ts'

/** Derived from the OpenAPI document when the package is built. */
declare const RESOURCES: Resource[]

const ca = process.env.PLUGIN_CLIENT_CERT
if (ca) servePlugin(providerHandlers(RESOURCES), ca)
else {
  console.error('This is a plugin: OpenTofu or Terraform starts it.')
  process.exitCode = 1
}
