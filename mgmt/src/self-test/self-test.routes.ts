import { IdParams } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { reportFileName } from './report.rules.ts'
import type { SelfTestPort } from './self-test.port.ts'
import { HostSelfTest, SelfTestReport, SelfTestRun } from './self-test.schema.ts'

const common = { params: IdParams }

/** `/hosts/{id}/self-test`: whether a server is fit to run VMs. */
export const selfTestRoutes =
  (service: SelfTestPort): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/self-test', {
      ...common,
      operationId: 'getHostSelfTest',
      summary: 'Get the result of the latest self-test of a host',
      response: HostSelfTest,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    task('POST /hosts/:id/self-test/actions/run', {
      ...common,
      operationId: 'runHostSelfTest',
      summary: 'Check the hardware of a host, and boot test VMs on it',
      description: 'The task fails when a check has failed.',
      body: SelfTestRun,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.self-test',
      run: ({ id, body, by }) => service.run(id, body, by),
    })

    route('GET /hosts/:id/self-test/report', {
      ...common,
      operationId: 'getHostSelfTestReport',
      summary: 'Get the report of the latest self-test, without serial numbers and addresses',
      response: SelfTestReport,
      sets: ['Content-Disposition'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id, reply }) => {
        const report = await service.report(id)
        reply.header('content-disposition', `attachment; filename="${reportFileName(report)}"`)
        return report
      },
    })
  }
