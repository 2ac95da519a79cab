import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { checkTimeZone } from '../../core/api/schedule-checks.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import type { WaveActions } from './actions.service.ts'
import {
  ImportWave,
  ImportWaveCreate,
  ImportWaveUpdate,
  WaveCancel,
  WaveCheck,
  WaveCutover,
  WaveReturn,
  WaveScreenshotQuery,
  WaveSelection,
  WaveTestStart,
} from './wave.schema.ts'
import type { WaveService } from './wave.service.ts'

const TAG = 'vmware'

const writes = (verb: string) =>
  ({ permission: 'settings:write', sites: 'open', audit: `import-wave.${verb}` }) as const

export function waveRoutes(waves: WaveService, actions: WaveActions): Routes {
  const resources = resourceRoutes(waves, {
    tag: TAG,
    item: ImportWave,
    create: ImportWaveCreate,
    update: ImportWaveUpdate,
    sites: 'open',
    checkRequest: ({ window }, stored) => checkTimeZone('window.', window, stored?.window),
    remove: waves.remove,
    summaries: { delete: 'Delete an import wave with its copies; VMs that have been cut over stay' },
  })

  return async api => {
    const { route, task } = operationsOf(api, TAG)

    await resources(api)
    task('POST /import-waves/:id/actions/copy', {
      operationId: 'copyImportWave',
      summary: 'Copy the disks of VMs from VMware, where they keep running',
      body: WaveSelection,
      ...writes('copy'),
      run: ({ id, body, by }) => actions.request(id, 'copy', body, by),
    })

    task('POST /import-waves/:id/actions/test', {
      operationId: 'testImportWave',
      summary: 'Start temporary VMs from the copies, in an isolated network',
      body: WaveTestStart,
      ...writes('test'),
      run: ({ id, body, by }) => actions.test(id, body, by),
    })

    task('POST /import-waves/:id/actions/end-test', {
      operationId: 'endImportWaveTest',
      summary: 'End a test, and delete its temporary VMs',
      body: WaveSelection,
      ...writes('end-test'),
      run: ({ id, body, by }) => actions.endTest(id, body, by),
    })

    task('POST /import-waves/:id/actions/cut-over', {
      operationId: 'cutOverImportWave',
      summary: 'Shut VMs down in VMware, complete their copies, and start them here',
      body: WaveCutover,
      ...writes('cut-over'),
      run: ({ id, body, by }) => actions.request(id, 'cut-over', body, by),
    })

    task('POST /import-waves/:id/actions/return', {
      operationId: 'returnImportWave',
      summary: 'Shut VMs down here, and power them on in VMware as they were at the cutover',
      body: WaveReturn,
      ...writes('return'),
      run: ({ id, body, by }) => actions.request(id, 'return', body, by),
    })

    route('POST /import-waves/:id/actions/check-cutover', {
      operationId: 'checkImportWaveCutover',
      summary: 'Show the method, downtime and obstacles of a cutover, and change nothing',
      body: WaveCutover,
      response: WaveCheck,
      ...writes('check-cutover'),
      run: ({ id, body }) => actions.check(id, 'cut-over', body),
    })

    route('POST /import-waves/:id/actions/check-return', {
      operationId: 'checkImportWaveReturn',
      summary: 'Show what is in the way of a return to VMware, and change nothing',
      body: WaveReturn,
      response: WaveCheck,
      ...writes('check-return'),
      run: ({ id, body }) => actions.check(id, 'return', body),
    })

    task('POST /import-waves/:id/actions/cancel', {
      operationId: 'cancelImportWave',
      summary: 'Cancel what is running or waiting in a wave',
      body: WaveCancel,
      ...writes('cancel'),
      run: ({ id, body, by }) => actions.cancel(id, body, by),
    })

    route('GET /import-waves/:id/screenshot', {
      operationId: 'getImportWaveScreenshot',
      summary: 'Get the screen of a VM in its last test',
      query: WaveScreenshotQuery,
      produces: ['image/png'],
      permission: 'settings:read',
      sites: 'open',
      run: async ({ id, query, reply }) => {
        const png = await waves.screenshot(id, query.vm)
        return reply.type('image/png').send(png)
      },
    })
  }
}
