/** proto/cosmos/upgrade/v1beta1. */
import {
  embedded,
  int64,
  message,
  optional,
  repeated,
  string,
  timestampWire,
  uint64,
  type MessageValue,
} from "#codec";

const name = (type: string): string => `cosmos.upgrade.v1beta1.${type}`;

export const planWire = message(name("Plan"), {
  name: string(1),
  height: int64(3),
  info: string(4),
});
export type PlanMessage = MessageValue<typeof planWire>;

export const softwareUpgradeWire = message(name("MsgSoftwareUpgrade"), {
  authority: string(1),
  plan: embedded(2, planWire),
});

/** As the SDK and CosmJS encode it: with the deprecated `time`, even where it is not set. */
export const timedSoftwareUpgradeWire = message(name("MsgSoftwareUpgrade"), {
  authority: string(1),
  plan: embedded(
    2,
    message(name("Plan"), {
      name: string(1),
      time: optional(2, timestampWire),
      height: int64(3),
      info: string(4),
    }),
  ),
});

export const cancelUpgradeWire = message(name("MsgCancelUpgrade"), { authority: string(1) });

const moduleVersionWire = message(name("ModuleVersion"), { name: string(1), version: uint64(2) });
export const versionsWire = message("pyralog.upgrade.v1.ModuleVersions", {
  modules: repeated(1, moduleVersionWire),
});

export const heightWire = message("pyralog.upgrade.v1.Height", { height: int64(1) });

export const queryWires = {
  CurrentPlan: {
    request: message(name("QueryCurrentPlanRequest"), {}),
    response: message(name("QueryCurrentPlanResponse"), { plan: optional(1, planWire) }),
  },
  AppliedPlan: {
    request: message(name("QueryAppliedPlanRequest"), { name: string(1) }),
    response: message(name("QueryAppliedPlanResponse"), { height: int64(1) }),
  },
  ModuleVersions: {
    request: message(name("QueryModuleVersionsRequest"), { moduleName: string(1) }),
    response: message(name("QueryModuleVersionsResponse"), {
      moduleVersions: repeated(1, moduleVersionWire),
    }),
  },
  Authority: {
    request: message(name("QueryAuthorityRequest"), {}),
    response: message(name("QueryAuthorityResponse"), { address: string(1) }),
  },
};
