import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { reportFileName } from './report.rules.ts'
import type { SelfTestPort } from './self-test.port.ts'
import { HostSelfTest, SelfTestReport, SelfTestRun } from './self-test.schema.ts'

const common = { tags: ['hosts'], params: IdParams }

/** `/hosts/{id}/self-test`: whether a server is fit to run VMs. */
export const selfTestRoutes =
  (service: SelfTestPort): Routes =>
  api => {
    api.get(
      '/hosts/:id/self-test',
      {
        config: { permission: 'hosts:read' },
        schema: {
          ...common,
          operationId: 'getHostSelfTest',
          summary: 'Get the result of the latest self-test of a host',
          response: { 200: HostSelfTest },
        },
      },
      async request => await service.get(request.params.id),
    )

    api.post(
      '/hosts/:id/self-test/actions/run',
      {
        config: { permission: 'settings:write', audit: 'host.self-test' },
        schema: {
          ...common,
          operationId: 'runHostSelfTest',
          summary: 'Check the hardware of a host, and boot test VMs on it',
          description: 'The task fails when a check has failed.',
          body: SelfTestRun,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) =>
        accepted(reply, await service.run(request.params.id, request.body, requestorOf(request))),
    )

    api.get(
      '/hosts/:id/self-test/report',
      {
        config: { permission: 'hosts:read' },
        schema: {
          ...common,
          operationId: 'getHostSelfTestReport',
          summary: 'Get the report of the latest self-test, without serial numbers and addresses',
          response: { 200: SelfTestReport },
        },
      },
      async (request, reply) => {
        const report = await service.report(request.params.id)
        reply.header('content-disposition', `attachment; filename="${reportFileName(report)}"`)
        return report
      },
    )
  }
