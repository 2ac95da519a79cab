import { useState } from 'react'
import type { Site } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { formatDateTime } from '../../util/time.ts'
import { FormerSiteField } from './FormerSites.tsx'
import { GrantFields, grantDraft, grantOf, whyNotGrant } from './GrantFields.tsx'

export function CodeDialog({
  sites,
  preset,
  onClose,
}: {
  sites: readonly Site[]
  preset: Site['config']['accepts']
  onClose: () => void
}) {
  const [before] = useState(sites)
  const [grant, setGrant] = useState(grantDraft(preset))
  const [formerSite, setFormerSite] = useState('')
  const create = useAction({
    title: 'Create pairing code',
    run: () =>
      api('POST', '/sites/actions/make-code', { body: { accepts: grantOf(grant), ...(formerSite && { formerSite }) } }),
    quiet: true,
  })
  if (create.data === undefined) {
    return (
      <FormDialog
        title="Create pairing code"
        description="The other site uses the code to connect to this one. Choose what it may do here."
        action="Create code"
        reason={whyNotGrant(grant)}
        submit={create}
        onClose={onClose}
      >
        <FormerSiteField value={formerSite} onChange={setFormerSite} />
        <GrantFields value={grant} onChange={part => setGrant({ ...grant, ...part })} />
      </FormDialog>
    )
  }
  const paired = sites.find(site => !before.some(({ id }) => id === site.id))
  const rows = [
    { label: 'Address', value: <CopyText text={window.location.host} label="address" evident /> },
    { label: 'Code', value: <CopyText text={create.data.code} label="code" evident /> },
    { label: 'Valid until', value: formatDateTime(create.data.validUntil) },
  ]
  return (
    <Modal
      open
      locked={!paired}
      title="Pairing code"
      description={
        paired
          ? undefined
          : 'At the other site, open Cluster → Sites → Pair with site, and enter these. The code works once.'
      }
      footer={<Button onClick={onClose}>Done</Button>}
      onClose={onClose}
    >
      {paired ? (
        <Notice tone="info">{paired.name} has paired with this site.</Notice>
      ) : (
        <PropertiesTable items={rows} />
      )}
    </Modal>
  )
}
