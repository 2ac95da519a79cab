import type { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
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

const action = <Body extends z.ZodType>(verb: string, operationId: string, summary: string, body: Body) => ({
  schema: { operationId, summary, tags: [TAG], params: IdParams, body, response: { 202: TaskAccepted } },
  config: { permission: 'settings:write', audit: `import-wave.${verb}` } as const,
})

const check = <Body extends z.ZodType>(...described: Parameters<typeof action<Body>>) => {
  const { schema, config } = action(...described)
  return { schema: { ...schema, response: { 200: WaveCheck } }, config }
}

export function waveRoutes(waves: WaveService, actions: WaveActions): Routes {
  const resources = resourceRoutes(waves, {
    tag: TAG,
    item: ImportWave,
    create: ImportWaveCreate,
    update: ImportWaveUpdate,
    remove: waves.remove,
    summaries: { delete: 'Delete an import wave with its copies; VMs that have been cut over stay' },
  })

  return async api => {
    await resources(api)
    api.post(
      '/import-waves/:id/actions/copy',
      action('copy', 'copyImportWave', 'Copy the disks of VMs from VMware, where they keep running', WaveSelection),
      async (request, reply) =>
        accepted(reply, await actions.request(request.params.id, 'copy', request.body, requestorOf(request))),
    )
    api.post(
      '/import-waves/:id/actions/test',
      action('test', 'testImportWave', 'Start temporary VMs from the copies, in an isolated network', WaveTestStart),
      async (request, reply) =>
        accepted(reply, await actions.test(request.params.id, request.body, requestorOf(request))),
    )
    api.post(
      '/import-waves/:id/actions/end-test',
      action('end-test', 'endImportWaveTest', 'End a test, and delete its temporary VMs', WaveSelection),
      async (request, reply) =>
        accepted(reply, await actions.endTest(request.params.id, request.body, requestorOf(request))),
    )
    api.post(
      '/import-waves/:id/actions/cut-over',
      action(
        'cut-over',
        'cutOverImportWave',
        'Shut VMs down in VMware, complete their copies, and start them here',
        WaveCutover,
      ),
      async (request, reply) =>
        accepted(reply, await actions.request(request.params.id, 'cut-over', request.body, requestorOf(request))),
    )
    api.post(
      '/import-waves/:id/actions/return',
      action(
        'return',
        'returnImportWave',
        'Shut VMs down here, and power them on in VMware as they were at the cutover',
        WaveReturn,
      ),
      async (request, reply) =>
        accepted(reply, await actions.request(request.params.id, 'return', request.body, requestorOf(request))),
    )
    api.post(
      '/import-waves/:id/actions/check-cutover',
      check(
        'check-cutover',
        'checkImportWaveCutover',
        'Show the method, downtime and obstacles of a cutover, and change nothing',
        WaveCutover,
      ),
      request => actions.check(request.params.id, 'cut-over', request.body),
    )
    api.post(
      '/import-waves/:id/actions/check-return',
      check(
        'check-return',
        'checkImportWaveReturn',
        'Show what is in the way of a return to VMware, and change nothing',
        WaveReturn,
      ),
      request => actions.check(request.params.id, 'return', request.body),
    )
    api.post(
      '/import-waves/:id/actions/cancel',
      action('cancel', 'cancelImportWave', 'Cancel what is running or waiting in a wave', WaveCancel),
      async (request, reply) =>
        accepted(reply, await actions.cancel(request.params.id, request.body, requestorOf(request))),
    )
    api.get(
      '/import-waves/:id/screenshot',
      {
        schema: {
          operationId: 'getImportWaveScreenshot',
          tags: [TAG],
          summary: 'Get the screen of a VM in its last test',
          params: IdParams,
          querystring: WaveScreenshotQuery,
          produces: ['image/png'],
        },
        config: { permission: 'settings:read' },
      },
      async (request, reply) => {
        const png = await waves.screenshot(request.params.id, request.query.vm)
        return reply.type('image/png').send(png)
      },
    )
  }
}
