/** `make tested`: writes the table of all tests on the image, from their sources and the log of their runs. */
import { writeFileSync } from 'node:fs'
import { inRepo } from './lib/paths.ts'
import { coverageOf, coverageTable } from './lib/runner/coverage.ts'
import { nameOf } from './lib/runner/rotation.ts'
import { RUN_LOG, readRuns } from './lib/runner/run-log.ts'
import { mainPaths } from './lib/suite/main-paths.ts'
import { repoFiles, textOf } from './repo/files.ts'

const PAGE = 'tests/tested.md'

const paths = repoFiles().filter(path => /^tests\/(containers|kernel|system)\/.*\.ts$/.test(path))
const sources = paths.map(path => ({ path, text: textOf(path) }))
const table = coverageTable(coverageOf(sources), readRuns(), mainPaths(['containers', 'system']).map(nameOf))

writeFileSync(
  inRepo(PAGE),
  `# What runs on the image

\`make tested\` writes this page from the test files and \`${RUN_LOG}\`. Only \`make test-due\` and \`make test-full\` record
their runs. A file may skip some tests of a stage, or run them only with \`FULL=1\`.

${table}
`,
)
console.log(`Wrote ${PAGE}`)
