# The network for the tutorial in docs/aws/aws.md. A VPC that already has private subnets needs only cluster.yaml.
AWSTemplateFormatVersion: '2010-09-09'
Description: A new VPC with three private subnets, a client instance and a bucket, for the tutorial of pgwatchdog

Parameters:
  KeyName:
    Type: AWS::EC2::KeyPair::KeyName
    Description: The SSH key pair of the user admin.
  SshCidr:
    Type: String
    Description: The network that may connect to the client instance with SSH.
    AllowedPattern: '(\d{1,3}\.){3}\d{1,3}/\d{1,2}'

Resources:
  Bucket:
    Type: AWS::S3::Bucket
  Vpc:
    Type: AWS::EC2::VPC
    Properties: {CidrBlock: 10.0.0.0/16, EnableDnsSupport: true, EnableDnsHostnames: true}

  InternetGateway:
    Type: AWS::EC2::InternetGateway
  GatewayAttachment:
    Type: AWS::EC2::VPCGatewayAttachment
    Properties: {VpcId: !Ref Vpc, InternetGatewayId: !Ref InternetGateway}
  PublicTable:
    Type: AWS::EC2::RouteTable
    Properties: {VpcId: !Ref Vpc}
  PublicRoute:
    Type: AWS::EC2::Route
    DependsOn: GatewayAttachment
    Properties: {RouteTableId: !Ref PublicTable, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref InternetGateway}
  PublicSubnet:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.9.0/24, AvailabilityZone: !Select [0, !GetAZs ''], MapPublicIpOnLaunch: true}
  PublicAssociation:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref PublicSubnet, RouteTableId: !Ref PublicTable}

  NatAddress:
    Type: AWS::EC2::EIP
    DependsOn: GatewayAttachment
    Properties: {Domain: vpc}
  NatGateway:
    Type: AWS::EC2::NatGateway
    Properties: {SubnetId: !Ref PublicSubnet, AllocationId: !GetAtt NatAddress.AllocationId}
  PrivateTable:
    Type: AWS::EC2::RouteTable
    Properties: {VpcId: !Ref Vpc}
  PrivateRoute:
    Type: AWS::EC2::Route
    Properties: {RouteTableId: !Ref PrivateTable, DestinationCidrBlock: 0.0.0.0/0, NatGatewayId: !Ref NatGateway}
  Subnet0:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24, AvailabilityZone: !Select [0, !GetAZs '']}
  Association0:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref Subnet0, RouteTableId: !Ref PrivateTable}
  Subnet1:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.2.0/24, AvailabilityZone: !Select [1, !GetAZs '']}
  Association1:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref Subnet1, RouteTableId: !Ref PrivateTable}
  Subnet2:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.3.0/24, AvailabilityZone: !Select [2, !GetAZs '']}
  Association2:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref Subnet2, RouteTableId: !Ref PrivateTable}

  # With this endpoint, a failover does not depend on the zone of the NAT gateway.
  EndpointGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Endpoint of the EC2 API
      VpcId: !Ref Vpc
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 10.0.0.0/16}
  # AWS chooses the endpoint's addresses, so in the nodes' subnets it could take that of a node.
  EndpointSubnet0:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.8.0/28, AvailabilityZone: !Select [0, !GetAZs '']}
  EndpointAssociation0:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref EndpointSubnet0, RouteTableId: !Ref PrivateTable}
  EndpointSubnet1:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.8.16/28, AvailabilityZone: !Select [1, !GetAZs '']}
  EndpointAssociation1:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref EndpointSubnet1, RouteTableId: !Ref PrivateTable}
  EndpointSubnet2:
    Type: AWS::EC2::Subnet
    Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.8.32/28, AvailabilityZone: !Select [2, !GetAZs '']}
  EndpointAssociation2:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref EndpointSubnet2, RouteTableId: !Ref PrivateTable}
  Endpoint:
    Type: AWS::EC2::VPCEndpoint
    Properties:
      VpcId: !Ref Vpc
      ServiceName: !Sub com.amazonaws.${AWS::Region}.ec2
      VpcEndpointType: Interface
      PrivateDnsEnabled: true
      SubnetIds: [!Ref EndpointSubnet0, !Ref EndpointSubnet1, !Ref EndpointSubnet2]
      SecurityGroupIds: [!Ref EndpointGroup]

  ClientGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Client instance
      VpcId: !Ref Vpc
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 22, ToPort: 22, CidrIp: !Ref SshCidr}
  Client:
    Type: AWS::EC2::Instance
    DependsOn: [PublicRoute, PublicAssociation]
    Properties:
      ImageId: '{{resolve:ssm:/aws/service/debian/release/13/latest/amd64}}'
      InstanceType: t3.micro
      KeyName: !Ref KeyName
      SubnetId: !Ref PublicSubnet
      SecurityGroupIds: [!Ref ClientGroup]
      UserData:
        Fn::Base64: |
          #cloud-config
          packages: [postgresql-client]

Outputs:
  Bucket:
    Description: The bucket for the package
    Value: !Ref Bucket
  Client:
    Description: The public address of the client instance
    Value: !GetAtt Client.PublicIp
  ClusterParameters:
    Description: The parameters of cluster.yaml that describe this network
    Value: !Sub
      - >-
        VpcId=${Vpc} SubnetIds=${Subnet0},${Subnet1},${Subnet2} Zones=${A},${B},${C}
        NodeAddresses=10.0.1.10,10.0.2.10,10.0.3.10 RouteTableIds=${PublicTable},${PrivateTable}
        ClientCidr=10.0.9.0/24 SshCidr=10.0.9.0/24 KeyName=${KeyName}
      - {A: !Select [0, !GetAZs ''], B: !Select [1, !GetAZs ''], C: !Select [2, !GetAZs '']}
