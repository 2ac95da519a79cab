/** Writes the OpenAPI document and the UI's types from the routes. A test fails when the committed files are stale. */
import { writeFile } from 'node:fs/promises'
import { appWithRoutes } from '../src/testing/route-table.ts'
import { generatedFiles } from './openapi/files.ts'

const { routes, close } = await appWithRoutes()
await close()
for (const [path, text] of Object.entries(await generatedFiles(routes))) {
  await writeFile(new URL(`../../${path}`, import.meta.url), text)
}
