import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ReactNode } from 'react'
import { afterAll, expect, it, vi } from 'vitest'
import type { ApiRequest } from '../../../../automation/commands/snippets.ts'
import type { FormDialogProps, Submission } from '../../components/FormDialog.tsx'
import { recordRequests } from '../recording.ts'
import { differencesFromDefaults, sampleResponse } from './api-samples.ts'
import { EXPLAINED, HEALTHY, NEEDS, sample, WITHOUT_REQUEST } from './exceptions.ts'
import { untouchedRequests, type Values } from './untouched.tsx'

/* The default of the API is the preset of the dialog: a script that leaves a field out gets what a user gets. */

vi.mock('../../components/FormDialog.tsx', async () => {
  const { submits } = await import('./untouched.tsx')
  return {
    FormDialog({ requests, onSubmit, submit, children }: FormDialogProps & Submission) {
      submits.push(requests ?? onSubmit ?? (() => submit.mutate()))
      return children
    },
  }
})
vi.mock('../../forms/Form.tsx', async () => {
  const { submits } = await import('./untouched.tsx')
  return {
    Form({ onSubmit, children }: { onSubmit: (event: unknown) => void; children: ReactNode }) {
      submits.push(() => onSubmit(new Event('submit')))
      return children
    },
  }
})
vi.mock('@tanstack/react-router', () => {
  const location = { pathname: '/', search: {}, searchStr: '' }
  const useLocation = ({ select }: { select?: (from: object) => unknown } = {}) =>
    select ? select(location) : location
  return {
    useLocation,
    useRouter: () => ({ history: {} }),
    useNavigate: () => {},
    useParams: () => ({}),
    useSearch: () => undefined,
  }
})
vi.mock('../../actions/useActions.ts', () => ({
  useActions: () => ({ inventory: { denied: () => null, isLost: () => false } }),
}))
vi.mock('../../stores/create-store.ts', async original => ({
  ...(await original<object>()),
  useStore: (store: { get(): unknown }) => store.get(),
}))

const SRC = join(import.meta.dirname, '../..')
const STATES: Values[] = [HEALTHY, { ...HEALTHY, template: true }, { ...HEALTHY, power: 'running' }]
let state = HEALTHY

vi.stubGlobal('matchMedia', () => ({ matches: false }))
vi.stubGlobal('requestAnimationFrame', () => {})
vi.stubGlobal('location', new URL('https://host/'))
vi.stubGlobal('fetch', async (path: string, { method }: { method: string }) =>
  Response.json(sampleResponse({ method, path }, state)),
)
afterAll(() => void vi.unstubAllGlobals())

const FRAMES = /<(Form|CardForm|(Form|Plan|Item|Guest|Secret)Dialog)\b/
const files = globSync('{actions,pages}/**/*.tsx', { cwd: SRC })
  .filter(file => FRAMES.test(readFileSync(join(SRC, file), 'utf8')))
  .map(file => file.replace(/^pages\/|\.tsx$/g, ''))

/** A change that is not named keeps the current value, so only these have defaults. */
const hasDefaults = ({ method }: ApiRequest) => method === 'POST' || method === 'DELETE'

it.each(files)('the untouched request of %s has the defaults of the API', async file => {
  const path = join(SRC, `${file.startsWith('actions/') ? '' : 'pages/'}${file}.tsx`)
  const requests: ApiRequest[] = []
  const errors = new Set<string>()
  for (state of STATES) {
    const found = await untouchedRequests(path, state, NEEDS[file])
    requests.push(...found.requests)
    for (const error of found.errors) errors.add(error)
  }
  const advice = `A dialog must send a request here, or have a reason in exceptions.ts. ${[...errors].join(' ')}`
  expect.soft(requests.length > 0, advice).toBe(!WITHOUT_REQUEST.includes(file))
  const differences = new Set(requests.filter(hasDefaults).flatMap(differencesFromDefaults))
  expect([...differences].sort()).toEqual(Object.keys(EXPLAINED[file] ?? {}).sort())
})

it('the actions that only ask for a confirmation have the defaults of the API', async () => {
  const catalogs = [
    ['Vm', (await import('../../actions/vm-actions.ts')).VM_ACTIONS],
    ['Pool', (await import('../../actions/pool-actions.ts')).POOL_ACTIONS],
    ['Volume', (await import('../../actions/volume-actions.ts')).VOLUME_ACTIONS],
  ] as const
  const requests = catalogs.flatMap(([name, { sections }]) =>
    sections.flat().flatMap(action => ('run' in action ? recordRequests(() => action.run(sample(name))) : [])),
  )
  expect(requests.length).toBeGreaterThan(10)
  expect(requests.filter(hasDefaults).flatMap(differencesFromDefaults)).toEqual([
    // The user accepts it by typing the name of the pool.
    'useOutdatedPoolDisk acceptLoss true, without a default',
  ])
})

it('each exception names a file with a dialog', () => {
  const named = [...WITHOUT_REQUEST, ...Object.keys(NEEDS), ...Object.keys(EXPLAINED)]
  expect(named.filter(file => !files.includes(file))).toEqual([])
})
