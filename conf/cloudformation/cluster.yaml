# A cluster of three nodes in an existing VPC. See docs/aws/aws.md for a tutorial, and docs/aws/aws-stack.md for its operation.
#
# A node is a network interface and a data volume. An Auto Scaling group of size 1 gives it an instance. With
# AWS::EC2::Instance, a stack update could restart all nodes at once, and could not replace any: CloudFormation creates the
# new instance while the old one still has the interface and the volume.
AWSTemplateFormatVersion: '2010-09-09'
Description: PostgreSQL, Pgpool-II and pgwatchdog on three instances in three availability zones

Metadata:
  cfn-lint:
    config:
      # Image is a string, so that it can be either an AMI or a parameter that EC2 resolves at each launch.
      ignore_checks: [W2506]

Parameters:
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC. Do not change it later.
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Three private subnets in different zones, with access to the AWS API and Debian's archive. Do not change them later.
  Zones:
    Type: String
    Description: The availability zones of these subnets, in the same order, separated by commas. Do not change them later.
    AllowedPattern: '([a-z0-9-]+),(?!\1,)([a-z0-9-]+),(?!\1$|\2$)[a-z0-9-]+'
    ConstraintDescription: must be three different zones, separated by commas
  NodeAddresses:
    Type: String
    Description: An unused address in each of these subnets, in the same order, separated by commas. Do not change them later.
    AllowedPattern: '(\d{1,3}\.){3}\d{1,3}(,(\d{1,3}\.){3}\d{1,3}){2}'
    ConstraintDescription: must be three IPv4 addresses, separated by commas
  RouteTableIds:
    Type: String
    Description: The route tables of the clients' and the nodes' subnets, separated by commas.
    AllowedPattern: 'rtb-[0-9a-f]+(,rtb-[0-9a-f]+){0,7}'
    ConstraintDescription: must be one to eight route table IDs, separated by commas
  VirtualIp:
    Type: String
    Description: The address of Pgpool-II. It must be outside the VPC's CIDR blocks, and unused in your network.
    AllowedPattern: '(\d{1,3}\.){3}\d{1,3}'
  PrimaryIp:
    Type: String
    Description: The address of the primary server. It must be outside the VPC's CIDR blocks, and unused in your network.
    AllowedPattern: '(\d{1,3}\.){3}\d{1,3}'
  ClientCidr:
    Type: String
    Description: The network that may connect to Pgpool-II and PostgreSQL.
    AllowedPattern: '(\d{1,3}\.){3}\d{1,3}/\d{1,2}'
  SshCidr:
    Type: String
    Description: The network that may connect with SSH.
    AllowedPattern: '(\d{1,3}\.){3}\d{1,3}/\d{1,2}'
  KeyName:
    Type: AWS::EC2::KeyPair::KeyName
    Description: The SSH key pair of the user admin.
  Package:
    Type: String
    Description: The Debian package of pgwatchdog in S3, as BUCKET/KEY.
    AllowedPattern: '[a-z0-9.-]+/[A-Za-z0-9._~+/-]+'
  PackageSha256:
    Type: String
    Description: The SHA-256 checksum of that package.
    AllowedPattern: '[0-9a-f]{64}'
  ExtraPackages:
    Type: String
    Description: Further Debian packages for each new instance, such as extensions, separated by spaces.
    Default: ''
    AllowedPattern: '[a-z0-9.+ -]*'
  Image:
    Type: String
    Description: An AMI of Debian 12 or 13, or a parameter that names one. The release determines the version of PostgreSQL.
    Default: resolve:ssm:/aws/service/debian/release/13/latest/amd64
  InstanceType:
    Type: String
    Description: A Nitro instance type with the CPU architecture of the image and the package.
    Default: m6i.large
  VolumeSize:
    Type: Number
    Description: The size of each data volume in GiB. It can only be increased.
    Default: 100
    MinValue: 4
  VolumeIops:
    Type: Number
    Description: The I/O operations per second of each data volume.
    Default: 3000
    MinValue: 3000
  VolumeThroughput:
    Type: Number
    Description: The throughput of each data volume in MiB/s.
    Default: 125
    MinValue: 125
  ExistingVolume0:
    Type: String
    Description: An empty or retained volume for node 0. By default, the stack creates one.
    Default: ''
    AllowedPattern: '(vol-[0-9a-f]+)?'
  ExistingVolume1:
    Type: String
    Description: An empty or retained volume for node 1. By default, the stack creates one.
    Default: ''
    AllowedPattern: '(vol-[0-9a-f]+)?'
  ExistingVolume2:
    Type: String
    Description: An empty or retained volume for node 2. By default, the stack creates one.
    Default: ''
    AllowedPattern: '(vol-[0-9a-f]+)?'

Conditions:
  CreateVolume0: !Equals [!Ref ExistingVolume0, '']
  CreateVolume1: !Equals [!Ref ExistingVolume1, '']
  CreateVolume2: !Equals [!Ref ExistingVolume2, '']

Mappings:
  UserData:
    # cloud-init runs a boothook at every boot, whereas it would not repeat an ordinary script after an interruption.
    # The lines of each node stand between these two parts.
    Script:
      Head: |
        #cloud-boothook
        #!/bin/sh
        set -eu
        mkdir -p /var/lib/pgwatchdog-stack
        cd /var/lib/pgwatchdog-stack
        [ ! -e prepared ] || exit 0
        cat >node <<'END'
      Tail: |
        END
        cat >install <<'END'
        set -eu
        [ ! -e installed ] || exit 0
        export DEBIAN_FRONTEND=noninteractive
        value() { sed -n "s/^$2=//p" "$1"; }
        install() { apt-get -qy -o DPkg::Lock::Timeout=300 install "$@"; }
        dpkg --configure -a || :
        apt-get -q update
        install awscli
        region=$(value node region)
        aws --region "$region" ssm get-parameter --name "/pgwatchdog/$(value node stack)/settings" \
            --query Parameter.Value --output text >settings
        aws --region "$region" s3 cp --only-show-errors "s3://$(value settings package)" pgwatchdog.deb
        echo "$(value settings package_sha256)  pgwatchdog.deb" | sha256sum --check --strict
        install --reinstall ./pgwatchdog.deb
        rm pgwatchdog.deb
        sync -f .
        touch installed
        END
        cat >/etc/systemd/system/pgwatchdog-stack.service <<'END'
        [Unit]
        Description=Node of a CloudFormation stack (pgwatchdog)
        Wants=network-online.target
        After=network-online.target cloud-config.service
        StartLimitIntervalSec=0
        [Service]
        WorkingDirectory=/var/lib/pgwatchdog-stack
        ExecStart=/bin/sh -c 'sh ./install && exec /usr/lib/pgwatchdog/bin/aws-boot'
        RemainAfterExit=yes
        Restart=on-failure
        RestartSec=15
        SyslogIdentifier=pgwatchdog-stack
        StandardOutput=journal+console
        [Install]
        WantedBy=multi-user.target
        END
        cat >signal <<'END'
        # Tells CloudFormation whether the cluster has become ready within $1 seconds. Only a new stack waits for this.
        value() { sed -n "s/^$1=//p" node; }
        call() { timeout 120 aws --region "$(value region)" "$@"; }
        ready='import json, sys; s = json.load(sys.stdin); sys.exit(not s["failover"]["ready"] or s["clients"]["state"] == "not-served")'
        end=$(($(date +%s) + $1)) result=SUCCESS
        until [ -e prepared ] && pgwatchdog status --json 2>/dev/null | python3 -c "$ready" 2>/dev/null; do
            [ "$(date +%s)" -lt $end ] || { result=FAILURE; break; }
            sleep 15
        done
        if [ $result = FAILURE ]; then
            { date; if [ -e prepared ]; then pgwatchdog status; else journalctl -o cat -n 12 -t pgwatchdog-stack; fi; } 2>&1 |
                tr -cd '\n -z' | head -c 4000 | tee reason
            call ssm put-parameter --name "/pgwatchdog/$(value stack)/not-ready/node-$(value node)" --type String --overwrite --value file://reason
        fi
        call cloudformation signal-resource --stack-name "$(value stack)" --logical-resource-id "Group$(value node)" \
            --unique-id "$(cat /var/lib/cloud/data/instance-id)" --status $result
        touch signaled
        END
        cat >/etc/systemd/system/pgwatchdog-stack-signal.service <<'END'
        [Unit]
        Description=Report to CloudFormation (pgwatchdog)
        ConditionPathExists=!/var/lib/pgwatchdog-stack/signaled
        [Service]
        WorkingDirectory=/var/lib/pgwatchdog-stack
        ExecStart=/bin/sh ./signal 1200
        StandardOutput=journal+console
        [Install]
        WantedBy=multi-user.target
        END
        systemctl enable --now --no-block pgwatchdog-stack pgwatchdog-stack-signal

Resources:
  # Each new instance reads these lines as data. No shell evaluates them.
  Settings:
    Type: AWS::SSM::Parameter
    Properties:
      Name: !Sub /pgwatchdog/${AWS::StackName}/settings
      Type: String
      Value: !Sub |-
        nodes=${NodeAddresses}
        virtual_ip=${VirtualIp}
        primary_ip=${PrimaryIp}
        route_tables=${RouteTableIds}
        package=${Package}
        package_sha256=${PackageSha256}
        extra_packages=${ExtraPackages}

  # The ports of docs/operate/ports.md, and SSH.
  SecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Nodes of a pgwatchdog cluster
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 9999, ToPort: 9999, CidrIp: !Ref ClientCidr}
        - {IpProtocol: tcp, FromPort: 5432, ToPort: 5432, CidrIp: !Ref ClientCidr}
        - {IpProtocol: tcp, FromPort: 22, ToPort: 22, CidrIp: !Ref SshCidr}
  WatchdogBetweenNodes:
    Type: AWS::EC2::SecurityGroupIngress
    Properties: {IpProtocol: tcp, FromPort: 9000, ToPort: 9000, GroupId: !Ref SecurityGroup, SourceSecurityGroupId: !Ref SecurityGroup}
  HeartbeatBetweenNodes:
    Type: AWS::EC2::SecurityGroupIngress
    Properties: {IpProtocol: udp, FromPort: 9694, ToPort: 9694, GroupId: !Ref SecurityGroup, SourceSecurityGroupId: !Ref SecurityGroup}
  PgpoolBetweenNodes:
    Type: AWS::EC2::SecurityGroupIngress
    Properties: {IpProtocol: tcp, FromPort: 9999, ToPort: 9999, GroupId: !Ref SecurityGroup, SourceSecurityGroupId: !Ref SecurityGroup}
  PostgresqlBetweenNodes:
    Type: AWS::EC2::SecurityGroupIngress
    Properties: {IpProtocol: tcp, FromPort: 5432, ToPort: 5432, GroupId: !Ref SecurityGroup, SourceSecurityGroupId: !Ref SecurityGroup}

  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - {Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: 'sts:AssumeRole'}
      Policies:
        # The output of "pgwatchdog iam-policy" on a node.
        - PolicyName: pgwatchdog
          PolicyDocument:
            Version: '2012-10-17'
            Statement:
              - Sid: Read
                Effect: Allow
                Action: ['ec2:DescribeNetworkInterfaces', 'ec2:DescribeRouteTables', 'ec2:DescribeVpcs']
                Resource: '*'
              - Sid: Routes
                Effect: Allow
                Action: ['ec2:CreateRoute', 'ec2:ReplaceRoute']
                # CloudFormation cannot map a list to ARNs. The list is repeated so that each index exists.
                Resource:
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [0, !Split [',', !Ref RouteTableIds]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [1, !Split [',', !Sub ['${L},${L}', {L: !Ref RouteTableIds}]]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [2, !Split [',', !Sub ['${L},${L},${L}', {L: !Ref RouteTableIds}]]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [3, !Split [',', !Sub ['${L},${L},${L},${L}', {L: !Ref RouteTableIds}]]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [4, !Split [',', !Sub ['${L},${L},${L},${L},${L}', {L: !Ref RouteTableIds}]]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [5, !Split [',', !Sub ['${L},${L},${L},${L},${L},${L}', {L: !Ref RouteTableIds}]]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [6, !Split [',', !Sub ['${L},${L},${L},${L},${L},${L},${L}', {L: !Ref RouteTableIds}]]]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Id}
                    - Id: !Select [7, !Split [',', !Sub ['${L},${L},${L},${L},${L},${L},${L},${L}', {L: !Ref RouteTableIds}]]]
              - Sid: Doctor
                Effect: Allow
                Action: ['ec2:DescribeSubnets', 'sts:DecodeAuthorizationMessage']
                Resource: '*'
              - Sid: SourceDestCheck
                Effect: Allow
                Action: ec2:ModifyNetworkInterfaceAttribute
                Resource: !Sub arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:network-interface/*
                Condition:
                  StringEqualsIgnoreCase:
                    ec2:Attribute: SourceDestCheck
                  ArnLike:
                    ec2:Vpc: !Sub arn:${AWS::Partition}:ec2:${AWS::Region}:*:vpc/${VpcId}
        - PolicyName: boot
          PolicyDocument:
            Version: '2012-10-17'
            Statement:
              - Effect: Allow
                Action: s3:GetObject
                Resource: !Sub arn:${AWS::Partition}:s3:::${Package}
              - Effect: Allow
                Action: ['ssm:GetParameter', 'ssm:GetParameters']
                Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/pgwatchdog/${AWS::StackName}/*
              - Effect: Allow
                Action: ssm:PutParameter
                Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/pgwatchdog/${AWS::StackName}/created/*
                Condition:
                  StringNotEquals:
                    ssm:Overwrite: 'true'
              - Effect: Allow
                Action: ssm:PutParameter
                Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/pgwatchdog/${AWS::StackName}/not-ready/*
              - Effect: Allow
                Action: cloudformation:SignalResource
                Resource: !Ref AWS::StackId
              - Effect: Allow
                Action: ec2:AttachVolume
                Resource:
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/${Id}
                    - Id: !If [CreateVolume0, !Ref Volume0, !Ref ExistingVolume0]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/${Id}
                    - Id: !If [CreateVolume1, !Ref Volume1, !Ref ExistingVolume1]
                  - !Sub
                    - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/${Id}
                    - Id: !If [CreateVolume2, !Ref Volume2, !Ref ExistingVolume2]
              - Effect: Allow
                Action: ec2:AttachVolume
                Resource: !Sub arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/*
                Condition:
                  StringEquals:
                    aws:ResourceTag/pgwatchdog-stack: !Ref AWS::StackName
  InstanceProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles: [!Ref Role]

  # Node 0
  Interface0:
    Type: AWS::EC2::NetworkInterface
    # Older releases of cfn-lint do not know the last property.
    Metadata: {cfn-lint: {config: {ignore_checks: [E3002]}}}
    Properties:
      SubnetId: !Select [0, !Ref SubnetIds]
      PrivateIpAddress: !Select [0, !Split [',', !Ref NodeAddresses]]
      GroupSet: [!Ref SecurityGroup]
      SourceDestCheck: false
      # Newer instance types would forget a connection that is idle for 350 s.
      ConnectionTrackingSpecification: {TcpEstablishedTimeout: 86400}
  Volume0:
    Type: AWS::EC2::Volume
    Condition: CreateVolume0
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      AvailabilityZone: !Select [0, !Split [',', !Ref Zones]]
      VolumeType: gp3
      Size: !Ref VolumeSize
      Iops: !Ref VolumeIops
      Throughput: !Ref VolumeThroughput
      Encrypted: true
      KmsKeyId: alias/aws/ebs
      Tags:
        - {Key: Name, Value: !Sub '${AWS::StackName}-0'}
  LaunchTemplate0:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref Image
        InstanceType: !Ref InstanceType
        KeyName: !Ref KeyName
        IamInstanceProfile: {Arn: !GetAtt InstanceProfile.Arn}
        MetadataOptions: {HttpEndpoint: enabled, HttpTokens: required, HttpPutResponseHopLimit: 1}
        NetworkInterfaces:
          - {DeviceIndex: 0, NetworkInterfaceId: !Ref Interface0, DeleteOnTermination: false}
        BlockDeviceMappings:
          - {DeviceName: /dev/xvda, Ebs: {VolumeType: gp3, VolumeSize: 16, Encrypted: true, KmsKeyId: alias/aws/ebs}}
        UserData:
          Fn::Base64: !Join
            - ''
            - - !FindInMap [UserData, Script, Head]
              - !Sub
                - "region=${AWS::Region}\nstack=${AWS::StackName}\nnode=0\nvolume=${Id}\n"
                - Id: !If [CreateVolume0, !Ref Volume0, !Ref ExistingVolume0]
              - !FindInMap [UserData, Script, Tail]
  Group0:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: [Settings, WatchdogBetweenNodes, HeartbeatBetweenNodes, PgpoolBetweenNodes, PostgresqlBetweenNodes]
    CreationPolicy: {ResourceSignal: {Count: 1, Timeout: PT30M}}
    Properties:
      AvailabilityZones: [!Select [0, !Split [',', !Ref Zones]]]
      LaunchTemplate: {LaunchTemplateId: !Ref LaunchTemplate0, Version: !GetAtt LaunchTemplate0.LatestVersionNumber}
      MinSize: '1'
      MaxSize: '1'
      HealthCheckGracePeriod: 300
      Tags:
        - {Key: Name, Value: !Sub '${AWS::StackName}-0', PropagateAtLaunch: true}
        - {Key: pgwatchdog-stack, Value: !Ref 'AWS::StackName', PropagateAtLaunch: true}

  # Node 1
  Interface1:
    Type: AWS::EC2::NetworkInterface
    # Older releases of cfn-lint do not know the last property.
    Metadata: {cfn-lint: {config: {ignore_checks: [E3002]}}}
    Properties:
      SubnetId: !Select [1, !Ref SubnetIds]
      PrivateIpAddress: !Select [1, !Split [',', !Ref NodeAddresses]]
      GroupSet: [!Ref SecurityGroup]
      SourceDestCheck: false
      # Newer instance types would forget a connection that is idle for 350 s.
      ConnectionTrackingSpecification: {TcpEstablishedTimeout: 86400}
  Volume1:
    Type: AWS::EC2::Volume
    Condition: CreateVolume1
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      AvailabilityZone: !Select [1, !Split [',', !Ref Zones]]
      VolumeType: gp3
      Size: !Ref VolumeSize
      Iops: !Ref VolumeIops
      Throughput: !Ref VolumeThroughput
      Encrypted: true
      KmsKeyId: alias/aws/ebs
      Tags:
        - {Key: Name, Value: !Sub '${AWS::StackName}-1'}
  LaunchTemplate1:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref Image
        InstanceType: !Ref InstanceType
        KeyName: !Ref KeyName
        IamInstanceProfile: {Arn: !GetAtt InstanceProfile.Arn}
        MetadataOptions: {HttpEndpoint: enabled, HttpTokens: required, HttpPutResponseHopLimit: 1}
        NetworkInterfaces:
          - {DeviceIndex: 0, NetworkInterfaceId: !Ref Interface1, DeleteOnTermination: false}
        BlockDeviceMappings:
          - {DeviceName: /dev/xvda, Ebs: {VolumeType: gp3, VolumeSize: 16, Encrypted: true, KmsKeyId: alias/aws/ebs}}
        UserData:
          Fn::Base64: !Join
            - ''
            - - !FindInMap [UserData, Script, Head]
              - !Sub
                - "region=${AWS::Region}\nstack=${AWS::StackName}\nnode=1\nvolume=${Id}\n"
                - Id: !If [CreateVolume1, !Ref Volume1, !Ref ExistingVolume1]
              - !FindInMap [UserData, Script, Tail]
  Group1:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: [Settings, WatchdogBetweenNodes, HeartbeatBetweenNodes, PgpoolBetweenNodes, PostgresqlBetweenNodes]
    CreationPolicy: {ResourceSignal: {Count: 1, Timeout: PT30M}}
    Properties:
      AvailabilityZones: [!Select [1, !Split [',', !Ref Zones]]]
      LaunchTemplate: {LaunchTemplateId: !Ref LaunchTemplate1, Version: !GetAtt LaunchTemplate1.LatestVersionNumber}
      MinSize: '1'
      MaxSize: '1'
      HealthCheckGracePeriod: 300
      Tags:
        - {Key: Name, Value: !Sub '${AWS::StackName}-1', PropagateAtLaunch: true}
        - {Key: pgwatchdog-stack, Value: !Ref 'AWS::StackName', PropagateAtLaunch: true}

  # Node 2
  Interface2:
    Type: AWS::EC2::NetworkInterface
    # Older releases of cfn-lint do not know the last property.
    Metadata: {cfn-lint: {config: {ignore_checks: [E3002]}}}
    Properties:
      SubnetId: !Select [2, !Ref SubnetIds]
      PrivateIpAddress: !Select [2, !Split [',', !Ref NodeAddresses]]
      GroupSet: [!Ref SecurityGroup]
      SourceDestCheck: false
      # Newer instance types would forget a connection that is idle for 350 s.
      ConnectionTrackingSpecification: {TcpEstablishedTimeout: 86400}
  Volume2:
    Type: AWS::EC2::Volume
    Condition: CreateVolume2
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      AvailabilityZone: !Select [2, !Split [',', !Ref Zones]]
      VolumeType: gp3
      Size: !Ref VolumeSize
      Iops: !Ref VolumeIops
      Throughput: !Ref VolumeThroughput
      Encrypted: true
      KmsKeyId: alias/aws/ebs
      Tags:
        - {Key: Name, Value: !Sub '${AWS::StackName}-2'}
  LaunchTemplate2:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref Image
        InstanceType: !Ref InstanceType
        KeyName: !Ref KeyName
        IamInstanceProfile: {Arn: !GetAtt InstanceProfile.Arn}
        MetadataOptions: {HttpEndpoint: enabled, HttpTokens: required, HttpPutResponseHopLimit: 1}
        NetworkInterfaces:
          - {DeviceIndex: 0, NetworkInterfaceId: !Ref Interface2, DeleteOnTermination: false}
        BlockDeviceMappings:
          - {DeviceName: /dev/xvda, Ebs: {VolumeType: gp3, VolumeSize: 16, Encrypted: true, KmsKeyId: alias/aws/ebs}}
        UserData:
          Fn::Base64: !Join
            - ''
            - - !FindInMap [UserData, Script, Head]
              - !Sub
                - "region=${AWS::Region}\nstack=${AWS::StackName}\nnode=2\nvolume=${Id}\n"
                - Id: !If [CreateVolume2, !Ref Volume2, !Ref ExistingVolume2]
              - !FindInMap [UserData, Script, Tail]
  Group2:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: [Settings, WatchdogBetweenNodes, HeartbeatBetweenNodes, PgpoolBetweenNodes, PostgresqlBetweenNodes]
    CreationPolicy: {ResourceSignal: {Count: 1, Timeout: PT30M}}
    Properties:
      AvailabilityZones: [!Select [2, !Split [',', !Ref Zones]]]
      LaunchTemplate: {LaunchTemplateId: !Ref LaunchTemplate2, Version: !GetAtt LaunchTemplate2.LatestVersionNumber}
      MinSize: '1'
      MaxSize: '1'
      HealthCheckGracePeriod: 300
      Tags:
        - {Key: Name, Value: !Sub '${AWS::StackName}-2', PropagateAtLaunch: true}
        - {Key: pgwatchdog-stack, Value: !Ref 'AWS::StackName', PropagateAtLaunch: true}

Outputs:
  Pgpool:
    Description: The address and port of Pgpool-II
    Value: !Sub ${VirtualIp}:9999
  Primary:
    Description: The address and port of the primary server
    Value: !Sub ${PrimaryIp}:5432
  SecurityGroup:
    Description: The nodes' security group, for further rules
    Value: !Ref SecurityGroup
  Role:
    Description: The nodes' role, for further policies
    Value: !Ref Role
