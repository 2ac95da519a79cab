import type { Route } from '../../src/testing/route-table.ts'
import { documentOf } from './document.ts'
import { typesOf } from './typescript.ts'

/** The content of the generated files, by their paths in the repository. */
export async function generatedFiles(routes: readonly Route[]): Promise<Record<string, string>> {
  const document = await documentOf(routes)
  return { 'mgmt/openapi.json': `${JSON.stringify(document, null, 1)}\n`, 'mgmt/api-types.ts': typesOf(document) }
}
