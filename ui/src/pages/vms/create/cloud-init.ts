import { isCloudImage } from '../../../../../mgmt/src/model/guest/cloud-init.rules.ts'
import { type CloudInitIssues, cloudInitIssues, cloudInitRefusals } from '../cloud-init/draft.ts'
import type { VmDraft } from './draft.ts'

/** Whether cloud-init sets up the new guest: for a copied cloud image, unless selected otherwise. */
export const usesCloudInit = (
  draft: Pick<VmDraft, 'source' | 'withCloudInit' | 'cloudImage'>,
  imageName: string | undefined,
) => draft.source === 'image' && (draft.withCloudInit ?? (draft.cloudImage !== null || isCloudImage(imageName ?? '')))

/** These are on the same keys in the QWERTY, QWERTZ and AZERTY layouts, so the console takes them as they are typed. */
const LETTERS = 'bcdefghjknprstuv'

/** It has 72 random bits. */
export const newPassword = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(18)), byte => LETTERS[byte % LETTERS.length]).join('')

/** An image of the catalogue gets `password` while the form has no other way to log in. */
export function withLogin(draft: VmDraft, password: string): VmDraft {
  const needsOne =
    draft.cloudImage !== null && usesCloudInit(draft, undefined) && cloudInitIssues(draft.cloudInit).password
  return needsOne ? { ...draft, cloudInit: { ...draft.cloudInit, password } } : draft
}

/**
 * Cloud-init errors of the form. The warning that no user could log in only appears when it is sent, because it applies
 * from the start.
 */
export function cloudInitState(
  draft: VmDraft,
  imageName: string | undefined,
  { sent, refused }: { sent: boolean; refused: Record<string, string> },
) {
  const isOn = usesCloudInit(draft, imageName)
  const issues: CloudInitIssues = isOn ? cloudInitIssues(draft.cloudInit) : {}
  const { password, ...typed } = issues
  return { isOn, issues, errors: { ...(sent ? issues : typed), ...cloudInitRefusals(refused) } }
}
