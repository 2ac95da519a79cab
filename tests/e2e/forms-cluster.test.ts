import { afterAll } from 'vitest'
import { EDIT_FORMS } from '../lib/edit-forms/table.ts'
import { SimService } from '../lib/service.ts'
import { PROJECTS, testEditForms } from './edit-forms.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService | undefined
let hq: SimService | undefined
afterAll(() => Promise.all([bravo?.stop(), hq?.stop()]))

async function prepare() {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  hq = await SimService.start({ seed: 0, host: 'hq' })
  const { code } = await (await hq.setUp()).post<{ code: string }>('/api/v1/sites/actions/make-code')
  return { bravo: (await at.hostNamed('bravo')).id, siteAddress: new URL(hq.url).host, siteCode: code }
}

testEditForms(at, EDIT_FORMS.cluster, prepare, PROJECTS)
